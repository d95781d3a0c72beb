// The command line of run.sh: which journeys run, and in which languages and sizes.

import fs from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';

import { apiOf, demoOf } from './api.mjs';
import { run } from './journey.mjs';
import { measure } from './measure.mjs';
import { Node } from './node.mjs';
import { SIZES, launch } from './pages.mjs';

const USAGE = `usage: run.sh BINARY [OPTIONS]

Runs each journey once, on a new demo: in turn in Thai on a phone and in English on a desktop.
A journey that exports inBothViews runs in both.

  --only NAME       this journey (may be repeated)
  --lang th|en      in this language; without --size, Thai is on a phone and English on a desktop
  --size SIZE       narrow (320 px), phone (390), desktop (1280) or wide (2560)
  --dark            in dark mode
  --both            each journey in Thai on a phone, and in English on a desktop
  --matrix          each journey in both languages at both sizes, then narrow, and wide in dark mode;
                    in the whole Chromium, not in its headless shell
  --shots DIR       save a screenshot at every check; with --small, of the window only and as WebP
  --hotels N        the size of the demo
  --look WHO:PATH   no journey: check this page (may be repeated). WHO is guest, partner, admin or
                    nobody; {hotel} in PATH is the partner's hotel
  --serve           no journey: keep a demo running until Ctrl-C
  --measure         no journey: Lighthouse, bytes and long tasks, each against its threshold. --runs N (5)
                    is how often Lighthouse loads a page; --shots keeps its reports`;

const text = { type: 'string' };
const texts = { type: 'string', multiple: true };
const flag = { type: 'boolean' };
const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    only: texts, lang: text, size: text, dark: flag, both: flag, matrix: flag, shots: text, small: flag,
    hotels: text, look: texts, serve: flag, measure: flag, runs: text, help: flag,
  },
});

const folder = new URL('../journeys/', import.meta.url);
const known = fs.readdirSync(folder).filter((file) => file.endsWith('.mjs')).map((file) => file.slice(0, -4)).sort();
const isValid = positionals.length === 1 && ['th', 'en'].includes(options.lang ?? 'en')
  && (options.size ?? 'phone') in SIZES && (options.only ?? []).every((name) => known.includes(name));
if (options.help || !isValid) {
  console.error(`${USAGE}\n\nJourneys: ${known.join(', ')}`);
  process.exit(options.help ? 0 : 2);
}
const binary = path.resolve(positionals[0]);
// An exit ends the nodes and the browser.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(130));

const USUAL = [{ lang: 'th', size: 'phone' }, { lang: 'en', size: 'desktop' }];
const MATRIX = [
  ...USUAL,
  { lang: 'en', size: 'phone' },
  { lang: 'th', size: 'desktop' },
  { lang: 'th', size: 'narrow' },
  { lang: 'en', size: 'wide', dark: true },
];

/** How the journey at a place in the list is run. */
function views(at, { inBothViews }) {
  if (options.matrix) return MATRIX;
  if (options.both) return USUAL;
  const { lang, size } = options;
  if (!lang && !size) return inBothViews ? USUAL : [USUAL[at % 2]];
  const usual = USUAL[(lang ? lang === 'th' : SIZES[size].isMobile) ? 0 : 1];
  return [{ lang: lang ?? usual.lang, size: size ?? usual.size }];
}

async function look({ open, check, demo }) {
  const pages = {};
  for (const wish of options.look) {
    const [, who, address] = wish.match(/^(\w+):(.*)$/);
    pages[who] ??= await open(who === 'nobody' ? null : who);
    await pages[who].goto(address.replaceAll('{hotel}', demo.hotel.id));
    await check(pages[who], `${who}-${address.split('?')[0]}`.match(/\w+/g).join('-'));
  }
}

async function serve() {
  const node = await Node.start(binary, { hotels: options.hotels ?? 10 });
  const { hotel } = await demoOf(node, apiOf(node));
  console.log(JSON.stringify({ url: node.url, pid: process.pid, data: node.data, hotel: hotel.id, ...node.accounts }));
}

async function journeys() {
  const browser = await launch({ whole: options.matrix });
  const { shots, small, dark, hotels } = options;
  let failed = 0;
  for (const [at, name] of (options.look ? ['look'] : (options.only ?? known)).entries()) {
    const journey = options.look ? { default: look } : await import(new URL(`${name}.mjs`, folder));
    for (const view of views(at, journey)) {
      if (!(await run(name, journey, { binary, browser, hotels, view: { shots, small, dark, ...view } }))) failed += 1;
    }
  }
  await browser.close();
  process.exit(failed ? 1 : 0);
}

if (options.measure) {
  const { hotels = 2000, runs = 5, shots } = options;
  process.exit((await measure({ binary, hotels, runs: Number(runs), shots })) ? 0 : 1);
}
await (options.serve ? serve() : journeys());
