// A `holdfast demo` in a temporary directory: starting, killing, restarting, and reading its mails.

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';

import { readMail } from './mail.mjs';
import { until } from './waiting.mjs';

const running = new Set();
process.on('exit', () => running.forEach((node) => node.discard()));

export class Node {
  /** All that the node has printed. */
  output = '';
  /** `{ email, password }` of guest, partner and admin. */
  accounts = {};
  #process;

  static async start(binary, options) {
    const node = new Node(binary, options);
    await node.restart();
    for (const [, role, email, password] of node.output.matchAll(/^ {2}(\w+) +(\S+@\S+) +(\S+)$/gm)) {
      node.accounts[role] = { email, password };
    }
    return node;
  }

  constructor(binary, { hotels, env = {} }) {
    Object.assign(this, { binary, hotels, env });
    this.dir = fs.mkdtempSync(path.join(os.tmpdir(), 'holdfast-browser-'));
    this.data = path.join(this.dir, 'data');
    running.add(this);
  }

  get pid() {
    return this.#process?.pid;
  }

  /** Starts the node, after killing it if it runs. It keeps its data and its address. */
  async restart() {
    await this.kill();
    const http = this.url ? new URL(this.url).host : '127.0.0.1:0';
    const flags = ['--hotels', this.hotels, '--data-dir', this.data, '--http', http, '--ops', '127.0.0.1:0'];
    const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('HOLDFAST_'));
    const env = { ...Object.fromEntries(inherited), ...this.env };
    const child = spawn(this.binary, ['demo', ...flags], { env, stdio: ['ignore', 'pipe', 'pipe'] });
    this.#process = child;
    let said = '';
    await new Promise((resolve, reject) => {
      for (const stream of [child.stdout, child.stderr]) {
        stream.setEncoding('utf8').on('data', (text) => {
          said += text;
          this.output += text;
          if (said.includes('Ctrl-C')) resolve();
        });
      }
      child.on('error', reject).on('close', () => reject(new Error(`the demo has ended:\n${said}`)));
      setTimeout(() => reject(new Error(`the demo did not start:\n${said}`)), 300_000).unref();
    });
    this.url = said.match(/^Open (\S+)/m)[1];
    this.ops = said.match(/operators +(\S+)/)[1];
  }

  /** As `kill -9` does. */
  async kill() {
    const child = this.#process;
    this.#process = undefined;
    if (!child?.pid || child.exitCode !== null || child.signalCode !== null) return;
    child.kill('SIGKILL');
    await once(child, 'exit');
  }

  discard() {
    this.#process?.kill('SIGKILL');
    this.#process = undefined;
    fs.rmSync(this.dir, { recursive: true, force: true, maxRetries: 10 });
    running.delete(this);
  }

  /** Runs a command of the program on this node's data directory; returns what it prints. */
  cli(...words) {
    return execFileSync(this.binary, [...words, '--data-dir', this.data], { encoding: 'utf8' }).trim();
  }

  /** The mails to an address so far, oldest first, as `{ to, text }`. */
  mails(to) {
    const outbox = path.join(this.data, 'outbox');
    const names = fs.existsSync(outbox) ? fs.readdirSync(outbox) : [];
    const read = (name) => {
      try {
        return [readMail(fs.readFileSync(path.join(outbox, name), 'latin1'))];
      } catch (error) {
        // The mails of an erased user are deleted.
        if (error.code === 'ENOENT') return [];
        throw error;
      }
    };
    const mails = names.filter((name) => name.endsWith('.eml')).sort().flatMap(read);
    return mails.filter((mail) => mail.to.toLowerCase().includes(to.toLowerCase()));
  }

  /** Waits for a mail to an address that matches `pattern`; returns the match in the newest. */
  mailed(to, pattern) {
    const match = () => this.mails(to).map((mail) => mail.text.match(pattern)?.[0]).findLast(Boolean);
    return until(`a mail to ${to} matches ${pattern}`, match);
  }
}
