// Countdowns, more time without losing what was typed, and parts of a page that follow a payment.

import { unlessLeaving } from 'asset:leaving.js';

const WARN_MS = 120_000;
const WATCH_MS = 2_000;

// The server says how much time is left, because this device's clock may be wrong. Only a page from
// the history, whose number is old, has to trust the clock.
function count(clock, isOld) {
  if (!clock) return;
  const end = isOld ? Number(clock.dataset.until) : Date.now() + Number(clock.dataset.left);
  const box = clock.closest('.timer');
  const status = box.querySelector('[role=status]');
  const tick = () => {
    const left = Math.max(0, end - Date.now());
    const time = new Date(Math.ceil(left / 1000) * 1000).toISOString().slice(11, 19);
    clock.textContent = time.replace(/^(00:)?0?/, '');
    const warning = left === 0 ? clock.dataset.over : left < WARN_MS ? clock.dataset.soon : '';
    if (status.textContent !== warning) status.textContent = warning;
    box.classList.toggle('warn', left < WARN_MS);
    if (left > 0 && clock.isConnected) setTimeout(tick, left % 1000 || 1000);
  };
  tick();
}

// The element with this id on another page: `null` if that has none, `undefined` without a page.
async function part(id, address, options) {
  try {
    const reply = await fetch(address, options);
    if (reply.ok) return new DOMParser().parseFromString(await reply.text(), 'text/html').getElementById(id);
  } catch {
    // The server cannot be reached now.
  }
  return undefined;
}

const reload = (address) => unlessLeaving(() => location.replace(address));

// A part with `data-watch` is read again from that address until it has changed or is gone.
async function watch(watched, pause) {
  if (!watched?.dataset.watch) return;
  await new Promise((go) => setTimeout(go, pause));
  const now = document.hidden ? undefined : await part(watched.id, watched.dataset.watch);
  if (now === null) return reload(watched.dataset.watch);
  if (!now || now.textContent === watched.textContent) return watch(watched, WATCH_MS);
  watched.replaceWith(now);
  return watch(now, WATCH_MS);
}

document.addEventListener('submit', async (event) => {
  const form = event.target;
  if (!form.dataset.swap) return;
  event.preventDefault();
  const body = new URLSearchParams(new FormData(form));
  const now = await part(form.dataset.swap, form.action, { method: 'post', body });
  // The same form counts once, and its own reply says what went wrong.
  if (!now) return form.submit();
  document.getElementById(now.id).replaceWith(now);
  count(now.querySelector('.countdown'), false);
  now.focus();
}, true);

// A preview is for the values that it was made from.
document.getElementById('wish')?.addEventListener('input', ({ currentTarget }) => {
  const confirm = document.querySelector('#preview button');
  if (!confirm) return;
  confirm.disabled = true;
  confirm.nextElementSibling.textContent = confirm.dataset.stale;
  currentTarget.querySelector('button').classList.add('primary');
});

// Back from the confirmation, the history still has the form that was paid with.
const isFromHistory = performance.getEntriesByType('navigation')[0]?.type === 'back_forward';
addEventListener('pageshow', async ({ persisted }) => {
  if (!(persisted || isFromHistory) || !document.getElementById('booking')) return;
  const address = document.querySelector('#booking [name=_page]').value;
  if ((await part('booking', address, { cache: 'no-store' })) === null) reload(address);
});

count(document.querySelector('.countdown'), isFromHistory);
watch(document.querySelector('[data-watch]'), WATCH_MS / 4);
