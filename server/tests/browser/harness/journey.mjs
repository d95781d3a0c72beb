// One run of a journey: a new demo, what the journey is given, and the verdict.

import assert from 'node:assert/strict';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';

import { apiOf, day, demoOf } from './api.mjs';
import { Node } from './node.mjs';
import { Pages, SIZES } from './pages.mjs';
import { translator } from './texts.mjs';
import { until } from './waiting.mjs';

const HOTELS = 10;

/** Returns whether it passed. `journey` is a module: a `default` function, and perhaps `hotels` and `env`. */
export async function run(name, journey, { binary, browser, hotels, view }) {
  const title = [name, view.lang, view.size, ...(view.dark ? ['dark'] : [])].join(' ');
  const began = performance.now();
  const node = await Node.start(binary, { hotels: hotels ?? journey.hotels ?? HOTELS, env: journey.env });
  const started = performance.now();
  const pages = new Pages(browser, node, { ...view, journey: name });
  const report = [];
  try {
    await journey.default(await given(node, pages, view));
  } catch (error) {
    const folder = view.shots ?? fs.mkdtempSync(path.join(os.tmpdir(), 'holdfast-failed-'));
    const evidence = await pages.evidence(path.join(folder, `failed-${title.replaceAll(' ', '-')}`));
    const alarms = node.output.split('\n').filter((line) => /WARN|ERROR|panicked/.test(line));
    report.push(error.stack ?? String(error), ...evidence, ...alarms.slice(-10));
  }
  report.unshift(...pages.findings);
  await pages.close();
  await node.kill();
  node.discard();
  const seconds = (from, to) => `${((to - from) / 1000).toFixed(1)} s`;
  const took = `${seconds(started, performance.now())}, after ${seconds(began, started)} for the demo`;
  console.log(`${report.length ? 'FAILED' : 'ok'}  ${title}: ${pages.checked} pages checked in ${took}`);
  for (const line of report) console.log(`    ${line}`);
  return report.length === 0;
}

async function given(node, pages, { lang, size }) {
  const api = apiOf(node);
  const kill = () => {
    pages.nodeIsKilled();
    return node.kill();
  };
  return {
    assert,
    lang,
    phone: Boolean(SIZES[size].isMobile),
    t: translator(lang),
    day,
    until,
    api,
    demo: await demoOf(node, api),
    open: (who, options) => pages.open(who, options),
    check: (page, name) => pages.check(page, name),
    allow: (pattern) => pages.allow(pattern),
    node: {
      url: node.url,
      dir: node.dir,
      cli: (...words) => node.cli(...words),
      mails: (to) => node.mails(to),
      mailed: (to, pattern) => node.mailed(to, pattern),
      kill,
      restart: () => kill().then(() => node.restart()),
    },
  };
}
