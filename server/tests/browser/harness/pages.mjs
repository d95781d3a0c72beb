// Browser pages for one run of a journey, and what every page is checked for.

import fs from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';

import { PATIENCE_MS, until } from './waiting.mjs';

const require = createRequire(`${process.env.HOLDFAST_BROWSER_TOOLS}/`);
const AXE = fs.readFileSync(require.resolve('axe-core/axe.min.js'), 'utf8');
const WCAG_22_AA = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa'];
const ASSETS = ['stylesheet', 'script', 'image', 'font'];
// A refused form is a 4xx on purpose, and both the browser and htmx log that. Assets are watched apart.
const NO_FAULT = /^Failed to load resource|^Response Status Error Code 4/;

export const SIZES = {
  narrow: { viewport: { width: 320, height: 640 }, isMobile: true, hasTouch: true },
  phone: { viewport: { width: 390, height: 844 }, isMobile: true, hasTouch: true },
  desktop: { viewport: { width: 1280, height: 800 } },
  wide: { viewport: { width: 2560, height: 1440 } },
};

const { chromium } = require('playwright-core');
const LAUNCH = { executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', handleSIGINT: false, handleSIGTERM: false };

/** Unless it is `whole`, this is Chromium's headless shell: the same engine, without the cost of windows and toolbars. */
export function launch({ whole }) {
  const shell = { executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium-headless-shell', args: ['--disable-gpu'] };
  return chromium.launch(whole ? LAUNCH : { ...LAUNCH, ...shell });
}

/** A browser that another tool can drive through `port`; its tabs have the cookies of `context`. */
export async function launchDebuggable(profile) {
  const context = await chromium.launchPersistentContext(profile, { ...LAUNCH, viewport: null, args: ['--remote-debugging-port=0'] });
  const file = path.join(profile, 'DevToolsActivePort');
  const port = await until('Chromium names its port', () => fs.existsSync(file) && parseInt(fs.readFileSync(file, 'utf8'), 10));
  return { context, port };
}

export class Pages {
  /** What was found wrong. A journey goes on after a finding, and fails at its end. */
  findings = new Set();
  checked = 0;
  #contexts = [];
  #scriptless = new WeakSet();
  #allowed = [];
  #wasKilled = false;

  constructor(browser, node, view) {
    Object.assign(this, { browser, node, view });
  }

  /** A page in a browser context of its own: signed in as `who`, or blank for nobody. */
  async open(who, { js = true, lang = this.view.lang, ...options } = {}) {
    const context = await this.browser.newContext({
      ...SIZES[this.view.size],
      baseURL: this.node.url,
      javaScriptEnabled: js,
      locale: lang === 'th' ? 'th-TH' : 'en-GB',
      timezoneId: 'Asia/Bangkok',
      colorScheme: this.view.dark ? 'dark' : 'light',
      reducedMotion: 'reduce',
      ...options,
    });
    this.#contexts.push(context);
    if (!js) this.#scriptless.add(context);
    context.setDefaultTimeout(PATIENCE_MS);
    context.on('page', (page) => this.#watch(page));
    const page = await context.newPage();
    if (!who) {
      await context.request.get(`/login?lang=${lang}`);
      return page;
    }
    const { email, password } = this.node.accounts[who] ?? who;
    await page.goto(`/login?lang=${lang}`);
    await page.locator('main [name="/email"]').fill(email);
    await page.locator('main [name="/password"]').fill(password);
    await page.locator('main [name="/password"]').press('Enter');
    await page.waitForURL((url) => url.pathname !== '/login');
    return page;
  }

  /** From now on, findings that match are expected. */
  allow(pattern) {
    this.#allowed.push(pattern);
  }

  /** From now on, broken connections are expected. */
  nodeIsKilled() {
    this.#wasKilled = true;
  }

  #find(finding) {
    if (!this.#allowed.some((pattern) => pattern.test(finding))) this.findings.add(finding);
  }

  #watch(page) {
    const find = (what) => this.#find(`${page.url().replace(this.node.url, '')}: ${what}`);
    page.on('pageerror', (error) => find(`script error: ${error.stack ?? error}`));
    // Chromium reports violations of the Content-Security-Policy here too.
    page.on('console', (message) => {
      const text = message.text();
      const isOffline = this.#wasKilled && /^htmx:(sendError|afterRequest)/.test(text);
      if (message.type() === 'error' && !NO_FAULT.test(text) && !isOffline) find(`console: ${text}`);
    });
    page.on('response', (response) => {
      const least = ASSETS.includes(response.request().resourceType()) ? 400 : 500;
      if (response.status() >= least) find(`${response.status()} for ${response.url()}`);
    });
    page.on('requestfailed', (request) => {
      const why = request.failure().errorText;
      const isScriptOff = request.resourceType() === 'script' && this.#scriptless.has(page.context());
      const isExpected = why === 'net::ERR_ABORTED' || isScriptOff || (this.#wasKilled && why.startsWith('net::'));
      if (ASSETS.includes(request.resourceType()) && !isExpected) find(`${why} for ${request.url()}`);
    });
  }

  /** Checks the page as it is now, and takes its screenshot if the run asks for them. */
  async check(page, name) {
    await page.waitForLoadState('load');
    this.checked += 1;
    // axe needs timers, which a page without JavaScript does not have.
    if (!this.#scriptless.has(page.context())) {
      await page.evaluate(() => document.fonts.ready.then(() => {}));
      for (const violation of await violations(page)) this.#find(`${name}: ${violation}`);
    }
    const sticksOut = await page.evaluate(overflow, page.viewportSize().width);
    if (sticksOut) this.#find(`${name}: the page scrolls sideways: ${sticksOut}`);
    if (this.view.shots) await this.#shoot(page, name);
  }

  async #shoot(page, name) {
    const { shots, journey, lang, size, dark, small } = this.view;
    const file = path.join(shots, [journey, name, lang, size, ...(dark ? ['dark'] : [])].join('-'));
    if (!small) {
      await page.screenshot({ path: `${file}.png`, fullPage: true });
      return;
    }
    const scrolled = await page.evaluate(() => [scrollX, scrollY]);
    const scrollTo = (to) => page.evaluate(([left, top]) => window.scrollTo({ left, top, behavior: 'instant' }), to);
    await scrollTo([0, 0]);
    const session = await page.context().newCDPSession(page);
    const { data } = await session.send('Page.captureScreenshot', { format: 'webp', quality: 70 });
    await session.detach();
    await scrollTo(scrolled);
    fs.mkdirSync(shots, { recursive: true });
    fs.writeFileSync(`${file}.webp`, Buffer.from(data, 'base64'));
  }

  /** Saves a picture of every open page; returns a line about each. */
  async evidence(prefix) {
    const pages = this.#contexts.flatMap((context) => context.pages());
    const describe = async (page, at) => {
      const file = `${prefix}-${at + 1}.png`;
      const saved = await page.screenshot({ path: file, fullPage: true, timeout: 10_000 }).catch(() => null);
      return `page ${at + 1} is at ${page.url()}${saved ? `: ${file}` : ''}`;
    };
    return Promise.all(pages.map(describe));
  }

  async close() {
    await Promise.all(this.#contexts.map((context) => context.close()));
  }
}

async function violations(page) {
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(`${AXE};0`);
  const run = async (values) => {
    const options = { runOnly: { type: 'tag', values }, resultTypes: ['violations'], preload: false };
    return (await window.axe.run(document, options)).violations;
  };
  return (await page.evaluate(run, WCAG_22_AA)).map(({ id, help, nodes }) => {
    const where = nodes.slice(0, 3).map((node) => `${node.target}: ${node.failureSummary.replace(/\s+/g, ' ')}`);
    return [`axe ${id}: ${help} (${nodes.length})`, ...where].join('\n      ');
  });
}

/** Runs in the page. A phone's browser widens its window to fit the content, so the width is given. */
function overflow(width) {
  const needed = document.documentElement.scrollWidth;
  if (needed <= width) return null;
  const isClipped = (it) => it !== document.body && (getComputedStyle(it).overflowX !== 'visible' || isClipped(it.parentElement));
  const sticksOut = (it) => it.getBoundingClientRect().right + scrollX > width + 0.5 && !isClipped(it.parentElement);
  const named = (it) => [it.localName, ...it.classList].join('.');
  const culprits = [...document.body.querySelectorAll('*')].filter(sticksOut).slice(0, 5);
  return `${needed} px in ${width}, by ${culprits.map(named).join(', ')}`;
}
