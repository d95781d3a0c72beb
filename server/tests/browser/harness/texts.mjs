// The product's own Thai, from its catalogue.

import fs from 'node:fs';

const catalogue = fs.readFileSync(new URL('../../../api-types/locales/th.po', import.meta.url), 'utf8');

const thai = new Map();
for (const [, context, id, text] of catalogue.matchAll(/^(msgctxt .*\n)?msgid (.*)\nmsgstr (.*)$/gm)) {
  if (!context) thai.set(JSON.parse(id), JSON.parse(text));
}

/** `t('{0} nights', 3)` in a language. A text without Thai is an error in both, so that typos show. */
export function translator(lang) {
  return (english, ...values) => {
    if (!thai.has(english)) throw new Error(`no catalogue has the text ${JSON.stringify(english)}`);
    const text = lang === 'th' ? thai.get(english) : english;
    return text.replace(/\{(\d+)\}/g, (gap, at) => values[at] ?? gap);
  };
}
