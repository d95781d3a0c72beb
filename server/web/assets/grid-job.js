// Follows a running import, and shows its result when it has ended.

import { unlessLeaving } from 'asset:leaving.js';

const EVERY_MS = 1000;

async function look() {
  const reply = await fetch(location.href).catch(() => null);
  if (reply?.ok) {
    const page = new DOMParser().parseFromString(await reply.text(), 'text/html');
    const running = page.getElementById('running');
    if (!running) return unlessLeaving(() => location.reload());
    document.getElementById('running').replaceWith(running);
  }
  setTimeout(look, EVERY_MS);
}

setTimeout(look, EVERY_MS);
