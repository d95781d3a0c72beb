// How light and fast the pages are in a browser: Lighthouse, bytes, and long tasks. Each figure has a
// threshold, and is meant for a release build on a machine that does nothing else.

import fs from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';

import { apiOf, day, demoOf } from './api.mjs';
import { Node } from './node.mjs';
import { Pages, launch, launchDebuggable } from './pages.mjs';

const CATEGORIES = ['performance', 'accessibility', 'best-practices', 'seo'];
const SCORE_MIN = 95;
const LCP_MS_MAX = { mobile: 2000, desktop: 1200 };
const FIRST_PAGE_KB_MAX = 60;
const GRID = { roomTypes: 20, nights: 365 };
const SCROLL_STEPS = 60;

const median = (values) => [...values].sort((a, b) => a - b)[values.length >> 1];

/** Returns whether every threshold is met. `runs` is how often Lighthouse loads each page. */
export async function measure({ binary, hotels, runs, shots }) {
  const node = await Node.start(binary, { hotels });
  const api = apiOf(node);
  const demo = await demoOf(node, api);
  let isMet = true;
  const row = (name, value, sign, bound, remark = '') => {
    const met = sign === '≤' ? value <= bound : value >= bound;
    isMet &&= met;
    const verdict = `${sign} ${String(bound).padEnd(5)} ${met ? 'met' : 'MISSED'}`;
    console.log(`${name.padEnd(50)}${String(Math.round(value * 10) / 10).padStart(8)}  ${verdict}  ${remark}`.trimEnd());
  };
  // A page that cannot be measured does not keep the others from it.
  const part = (name, work) => work().catch((error) => {
    isMet = false;
    console.log(`${name}: FAILED: ${error.message}`);
  });

  const browser = await launch({ whole: true });
  const pages = new Pages(browser, node, { lang: 'en', size: 'desktop' });
  for (const lang of ['th', 'en']) await part('first page', () => firstPage(pages, lang, row));
  const stay = `check_in=${day(20)}&check_out=${day(22)}&adults=2`;
  await part('results', () => results(pages, `/search?destination=prv_83&${stay}`, row));
  await part('calendar', () => longTasks(pages, api, row));
  await browser.close();

  const profile = await launchDebuggable(path.join(node.dir, 'chromium'));
  const audit = await lighthouseOf(profile.port, { runs, shots, row });
  await part('search', () => audit('search', `${node.url}/search?destination=prv_83&${stay}`));
  await part('hotel', () => audit('hotel', `${node.url}/hotels/${demo.hotel.id}?${stay}`));
  await part('booking', async () => {
    await profile.context.addCookies(await cookiesOf(node, 'guest'));
    const hold = await api.hold('guest', demo.hotel);
    // A guest's own page must not be indexed, which Lighthouse would count against it.
    await audit('booking', `${node.url}/holds/${hold.id}`, ['is-crawlable']);
  });
  await profile.context.close();
  return isMet;
}

async function cookiesOf(node, who) {
  const browser = await launch({ whole: true });
  const page = await new Pages(browser, node, { lang: 'en', size: 'desktop' }).open(who);
  const cookies = await page.context().cookies();
  await browser.close();
  return cookies;
}

/** What a first visit transfers apart from fonts, with headers: the largest first. */
async function transferred(pages, lang, address) {
  const page = await pages.open(null, { lang });
  const session = await page.context().newCDPSession(page);
  const loaded = new Map();
  session.on('Network.responseReceived', ({ requestId, type, response }) => {
    loaded.set(requestId, { type, name: new URL(response.url).pathname, mime: response.mimeType, kB: 0 });
  });
  session.on('Network.loadingFinished', ({ requestId, encodedDataLength }) => {
    if (loaded.has(requestId)) loaded.get(requestId).kB = encodedDataLength / 1000;
  });
  await session.send('Network.enable');
  const response = await page.goto(address, { waitUntil: 'networkidle' });
  if (!response.ok()) throw new Error(`${address} answers ${response.status()}`);
  return [...loaded.values()].filter((it) => it.type !== 'Font').sort((a, b) => b.kB - a.kB);
}

const isPhoto = (it) => /^image\/(webp|jpeg)/.test(it.mime);
const kilobytes = (all) => all.reduce((sum, it) => sum + it.kB, 0);

async function results(pages, address, row) {
  const all = await transferred(pages, 'th', address);
  const photos = all.filter(isPhoto);
  const remark = `and ${photos.length} photos of ${kilobytes(photos).toFixed(1)} kB in all`;
  row('results without fonts and photos, kB', kilobytes(all) - kilobytes(photos), '≤', FIRST_PAGE_KB_MAX, remark);
}

async function firstPage(pages, lang, row) {
  const all = await transferred(pages, lang, '/');
  const photo = all.find(isPhoto);
  const counted = all.filter((it) => it !== photo);
  const largest = counted.slice(0, 4).map((it) => `${it.name} ${it.kB.toFixed(1)}`).join(', ');
  row(`first page (${lang}) without fonts and one photo, kB`, kilobytes(counted), '≤', FIRST_PAGE_KB_MAX, largest);
}

/** Scrolls a year's grid with the wheel, to its far corner and back. */
async function longTasks(pages, api, row) {
  const hotel = await api.newHotel('partner', GRID);
  const page = await pages.open('partner');
  const response = await page.goto(`/partner/hotels/${hotel.id}/calendar`, { waitUntil: 'networkidle' });
  if (!response.ok()) throw new Error(`the calendar answers ${response.status()}`);
  const { x, y, width, height } = await page.evaluate(() => {
    const scrolls = (it) => /auto|scroll/.test(getComputedStyle(it).overflowX);
    const wide = [...document.querySelectorAll('main *')].filter((it) => it.scrollWidth > it.clientWidth && scrolls(it));
    const [grid] = wide.sort((a, b) => b.scrollWidth - a.scrollWidth);
    if (!grid) throw new Error('nothing on the calendar scrolls sideways');
    grid.scrollIntoView();
    window.seen = { tasks: [], furthest: 0 };
    grid.addEventListener('scroll', () => (seen.furthest = Math.max(seen.furthest, grid.scrollLeft)), { passive: true });
    new PerformanceObserver((list) => seen.tasks.push(...list.getEntries().map((it) => it.duration))).observe({ type: 'longtask' });
    const box = grid.getBoundingClientRect();
    return { x: box.x + box.width / 2, y: Math.max(box.y, 0) + 200, width: grid.scrollWidth, height: grid.scrollHeight - grid.clientHeight };
  });
  await page.mouse.move(x, y);
  for (const way of [1, -1]) {
    for (let step = 0; step < SCROLL_STEPS; step++) {
      await page.mouse.wheel((way * width) / SCROLL_STEPS, (way * height) / SCROLL_STEPS);
      await page.evaluate(() => new Promise((painted) => requestAnimationFrame(() => requestAnimationFrame(painted))));
    }
  }
  const { tasks, furthest } = await page.evaluate(() => window.seen);
  if (furthest === 0) throw new Error('the wheel did not move the grid');
  const remark = `over ${Math.round(furthest)} px${tasks.length ? `; the longest took ${Math.max(...tasks)} ms` : ''}`;
  row('calendar: tasks over 50 ms while scrolling', tasks.length, '≤', 0, remark);
}

async function lighthouseOf(port, { runs, shots, row }) {
  const entry = path.join(process.env.HOLDFAST_LIGHTHOUSE_TOOLS, 'node_modules/lighthouse/core/index.js');
  const { default: lighthouse, desktopConfig } = await import(pathToFileURL(entry));

  async function reports(name, url, flags, config) {
    const all = [];
    while (all.length < runs) {
      const { lhr, report } = await lighthouse(url, { port, output: 'html', logLevel: 'silent', ...flags }, config);
      if (lhr.runtimeError) throw new Error(lhr.runtimeError.message);
      const ended = new URL(lhr.finalDisplayedUrl).pathname;
      if (ended !== new URL(url).pathname) throw new Error(`it leads to ${ended}`);
      if (shots) {
        fs.mkdirSync(shots, { recursive: true });
        fs.writeFileSync(path.join(shots, `lighthouse-${name}.html`), report);
      }
      all.push(lhr);
    }
    return all;
  }

  return async (name, url, skipAudits = []) => {
    const mobile = await reports(`${name}-mobile`, url, { skipAudits });
    for (const category of CATEGORIES) {
      const { auditRefs } = mobile[0].categories[category];
      const weak = auditRefs.filter(({ id, weight }) => weight > 0 && (mobile[0].audits[id].score ?? 1) < 0.9);
      const skipped = category === 'seo' ? skipAudits.map((id) => `without ${id}`) : [];
      const score = median(mobile.map((it) => it.categories[category].score * 100));
      row(`${name}: ${category}, mobile`, score, '≥', SCORE_MIN, [...skipped, ...weak.map((it) => `weak: ${it.id}`)].join(', '));
    }
    const desktop = await reports(`${name}-desktop`, url, { onlyCategories: ['performance'] }, desktopConfig);
    for (const [profile, all] of Object.entries({ mobile, desktop })) {
      const times = all.map((it) => Math.round(it.audits['largest-contentful-paint'].numericValue));
      row(`${name}: LCP, ${profile}, ms`, median(times), '≤', LCP_MS_MAX[profile], `median of ${times.join(', ')}`);
    }
  };
}
