// A hotel's page: the calendar turns without loading the page, and the offers follow the hotel's
// availability. The server writes both; this only puts them in place.

const DAY_MS = 86_400_000;
const REFRESH_MS = 1000;
const RECONNECT_MS = 10_000;

picker(document.getElementById('calendar'));
if (document.getElementById('offers')?.dataset.stream) follow();

async function part(address) {
  const reply = await fetch(address, { headers: { 'HX-Request': 'true' }, cache: 'no-store' });
  if (!reply.ok) throw Object.assign(new Error(reply.statusText), { status: reply.status });
  const template = document.createElement('template');
  template.innerHTML = await reply.text();
  return template.content.firstElementChild;
}

function picker(calendar) {
  const days = () => [...calendar.querySelectorAll('td button:enabled')];
  // Tab stops at one day; the arrow keys reach the others.
  const rove = (to) => {
    const all = days();
    const stop = all.includes(to) ? to : (all.find((day) => day.matches('.chosen')) ?? all[0]);
    for (const day of all) day.tabIndex = day === stop ? 0 : -1;
    return stop;
  };
  calendar.addEventListener('keydown', (event) => {
    const step = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -7, ArrowDown: 7 }[event.key];
    if (!step || !event.target.matches('td button')) return;
    event.preventDefault();
    let day = event.target;
    do {
      const date = new Date(Date.parse(day.value) + step * DAY_MS);
      day = document.getElementById(`d${date.toISOString().slice(0, 10)}`);
    } while (day?.disabled);
    if (day) rove(day).focus();
  });
  calendar.addEventListener('submit', async (event) => {
    const { target: form, submitter } = event;
    if (submitter.name === 'depart') return;
    event.preventDefault();
    const query = new URLSearchParams(new FormData(form));
    query.set(submitter.name, submitter.value);
    const path = new URL(form.action).pathname;
    try {
      const fresh = await part(`${path}/calendar?${query}`);
      // The prompt stays the same element, so that screen readers announce its new text.
      const prompt = fresh.querySelector('#prompt');
      form.querySelector('#prompt').textContent = prompt.textContent;
      for (const old of form.querySelectorAll('input')) old.remove();
      form.prepend(...fresh.querySelectorAll('input'));
      for (const name of ['#earlier', '#later', '.again', '.months']) form.querySelector(name).replaceWith(fresh.querySelector(name));
      const pressed = document.getElementById(submitter.id);
      const stop = rove(pressed);
      (pressed?.disabled === false ? pressed : stop)?.focus();
    } catch {
      location.assign(`${path}?${query}#calendar`);
    }
  });
  rove();
}

function follow() {
  const offers = () => document.getElementById('offers');
  const live = document.getElementById('live');
  const { page, stream } = offers().dataset;
  let source, isFirst = true, isBusy = false, isDue = false;

  // At most one request at a time, and one a second.
  const refresh = async () => {
    isDue = isBusy;
    if (isBusy) return;
    isBusy = true;
    try {
      if (patch(offers(), await part(page))) live.textContent = live.dataset.changed;
    } catch (error) {
      // What is shown stays, and a hold checks it again. A refusal of the stay would only repeat.
      isDue ||= ![404, 422].includes(error.status);
    }
    setTimeout(() => {
      live.textContent = '';
      isBusy = false;
      if (isDue && !document.hidden) refresh();
    }, REFRESH_MS);
  };
  const isAsShown = ({ room_types }) =>
    [...offers().querySelectorAll('[data-room]')].every(({ dataset }) => {
      const nights = room_types.filter((it) => it.room_type_id === dataset.room).flatMap((it) => it.available);
      return Number(dataset.available) === (nights.length ? Math.min(...nights) : 0);
    });
  // A hidden tab keeps no connection: a browser has few for each site.
  const connect = () => {
    source?.close();
    if (document.hidden) return;
    source = new EventSource(stream);
    source.addEventListener('snapshot', (event) => {
      if (!isFirst || !isAsShown(JSON.parse(event.data))) refresh();
      isFirst = false;
      live.dataset.following = '';
    });
    source.addEventListener('change', refresh);
    source.addEventListener('error', ({ target }) => {
      if (target.readyState === EventSource.CLOSED) setTimeout(connect, RECONNECT_MS);
    });
  };
  document.addEventListener('visibilitychange', connect);
  addEventListener('pagehide', () => source?.close());
  addEventListener('pageshow', (event) => event.persisted && connect());
  connect();
}

// Replaces only the offers whose text has changed, each in its place. The others keep their focus and
// the keys of their forms. Returns whether anything changed.
function patch(old, fresh) {
  const parts = (root) => [...root.querySelectorAll('[data-live]')];
  const ids = (root) => parts(root).map((it) => it.id).sort().join();
  if (ids(old) !== ids(fresh)) {
    old.replaceWith(fresh);
    return true;
  }
  const changed = parts(fresh).filter((it) => it.textContent !== document.getElementById(it.id).textContent);
  for (const next of changed) {
    const last = document.getElementById(next.id);
    const hadFocus = last.contains(document.activeElement);
    if (last.querySelector('details')?.open) next.querySelector('details')?.toggleAttribute('open', true);
    next.classList.add('changed');
    last.replaceWith(next);
    // Not its button, which may now do something else or have another price.
    if (hadFocus) next.focus({ preventScroll: true });
  }
  return changed.length > 0;
}
