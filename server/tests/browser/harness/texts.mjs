// The product's own Thai: the catalogues of the pages, and the phrases of the API's errors.

import fs from 'node:fs';

const server = new URL('../../../', import.meta.url);

function files(folder, ending) {
  const url = new URL(folder, server);
  const names = fs.existsSync(url) ? fs.readdirSync(url).filter((name) => name.endsWith(ending)) : [];
  return names.map((name) => fs.readFileSync(new URL(name, url), 'utf8'));
}

const thai = new Map();
const literal = (text) => text.replace(/\\\n\s*/g, '').replace(/\\(.)/g, '$1');
for (const source of files('contract/src/language/phrases/', '.rs')) {
  for (const [, en, th] of source.matchAll(/^ +"((?:[^"\\]|\\.)*)"\s*=>\s*"((?:[^"\\]|\\.)*)";/gms)) {
    thai.set(literal(en), literal(th));
  }
}
for (const line of files('web/thai/', '.tsv').flatMap((text) => text.split('\n'))) {
  const [en, th] = line.split('\t');
  if (th && !line.startsWith('#')) thai.set(en, th);
}

/** `t('{0} nights', 3)` in a language. A text without Thai is an error in both, so that typos show. */
export function translator(lang) {
  return (english, ...values) => {
    if (!thai.has(english)) throw new Error(`no catalogue has the text ${JSON.stringify(english)}`);
    const text = lang === 'th' ? thai.get(english) : english;
    return text.replace(/\{(\d+)\}/g, (gap, at) => values[at] ?? gap);
  };
}
