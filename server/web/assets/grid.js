// Joins the calendar's grid and its form. The form holds the selection, and is sent in the background.

import { Sheet } from 'asset:grid-sheet.js';
import { View } from 'asset:grid-view.js';

const [grid, form, undoForm, undoButton, outcome, warning, detail, months] =
  ['grid', 'range', 'undo', 'undo-button', 'outcome', 'warning', 'detail', 'months'].map((id) => document.getElementById(id));
const [rows, from, to] = ['rows', '/from', '/to'].map((name) => form.elements[name]);
const days = [...form.elements['/days']];
const month = months.elements.month;
const several = new Option();
/** The inverses of this page's changes; the newest is the last. */
const undos = [undoForm.elements.undo.value].filter(Boolean);
/** The server's last values, without what is only expected. */
let stored;
let view;
let isSending = false;
let cameFromGrid = false;

async function load() {
  const reply = await fetch(grid.dataset.source);
  if (!reply.ok || reply.redirected) throw new Error(`status ${reply.status}`);
  return reply.json();
}

function notice(tone, text) {
  return Object.assign(document.createElement('p'), { className: `notice ${tone}`, textContent: text });
}

function selection() {
  return {
    keys: new Set(rows.value.split(' ')),
    from: view.sheet.night(from.value),
    to: view.sheet.night(to.value),
    days: days.reduce((set, day, at) => set | (day.checked << at), 0),
  };
}

function showSelection() {
  view.selection = selection();
  view.draw();
}

/** Consent is given to one warning, and ends with any other change. */
function withdrawWarning() {
  warning.hidden = true;
  form.elements.anyway.checked = false;
}

function select(keys, first, last) {
  several.remove();
  if (keys.length > 1) {
    rows.add(Object.assign(several, { value: keys.join(' '), text: view.sheet.words.rows.replace('{0}', keys.length) }));
  }
  [rows.value, from.value, to.value] = [keys.join(' '), view.sheet.text(first), view.sheet.text(last)];
  withdrawWarning();
  showSelection();
}

/** Goes to the field that a row most likely needs. */
function edit(row, digit) {
  const name = { room: '/allotment', plan: !row.is_derived && '/price' }[row.kind];
  const field = name ? form.elements[name] : form.querySelector('[name="/closed"]:checked');
  cameFromGrid = true;
  field.focus();
  if (name && digit) field.value = digit;
}

/** The controls of all values, by their names in the sheet. */
function valueFields() {
  const names = new Set(view.sheet.rows.flatMap((row) => row.written));
  return [...names].map((name) => [name, form.elements[`/${name}`]]);
}

/** The values that are typed as the page writes them. Only the server reads other forms. */
function typedValues() {
  const typed = valueFields().filter(([, field]) => /^(\d+|[1-9]\d{0,2}(,\d{3})+)(\.\d*)?$/.test(field.value.trim()));
  const number = (name, text) => Math.round(text.replaceAll(',', '') * (name === 'price' ? 10 ** view.sheet.decimals : 1));
  return typed.map(([name, field]) => [name, number(name, field.value)]);
}

function clearErrors() {
  for (const error of form.querySelectorAll('.error')) error.remove();
  for (const field of form.querySelectorAll('[aria-describedby]')) {
    field.removeAttribute('aria-describedby');
    field.removeAttribute('aria-invalid');
  }
  for (const old of document.querySelectorAll('main > .notice')) old.remove();
  outcome.replaceChildren();
}

/** Takes the errors from the page that the server shows with them. */
function showErrors(html) {
  const page = new DOMParser().parseFromString(html, 'text/html');
  const error = page.querySelector('#range .error');
  const field = error && document.getElementById(error.id.replace(/-error$/, ''));
  if (!field) {
    const said = page.querySelector('#summary p, main p');
    return outcome.replaceChildren(notice('bad', said?.textContent ?? grid.dataset.offline));
  }
  field.closest('.field').append(error);
  field.setAttribute('aria-describedby', error.id);
  if (field.matches('input, select')) field.setAttribute('aria-invalid', 'true');
  if (warning.contains(field)) [warning.hidden, field.checked, form.elements.warned.value] = [false, false, error.textContent];
  field.closest('details')?.setAttribute('open', '');
  field.focus();
}

/** Sends a form and reads the calendar again. Returns the reply if the change was saved. */
async function send(posted, range) {
  const body = new URLSearchParams([...new FormData(posted), ['scripted', 'true']]);
  let saved;
  isSending = true;
  grid.ariaBusy = 'true';
  clearErrors();
  try {
    const reply = await fetch(posted.action, { method: 'POST', body });
    // The session has ended.
    if (reply.redirected) return location.assign(reply.url);
    const said = await (reply.ok ? reply.json() : reply.text());
    if (reply.ok) saved = said;
    const earlier = stored;
    stored = await load();
    const sheet = new Sheet(stored);
    if (!saved) sheet.markChanges(new Sheet(earlier), range);
    view.show(sheet);
    if (saved) outcome.replaceChildren(notice('good', saved.notice));
    else showErrors(said);
  } catch {
    view.show(new Sheet(stored));
    outcome.replaceChildren(notice('bad', grid.dataset.offline));
  }
  isSending = false;
  grid.ariaBusy = 'false';
  showSelection();
  if (detail.textContent) view.describe();
  return saved;
}

function offerUndo() {
  if (!undos.length && document.activeElement === undoButton) grid.focus();
  undoButton.hidden = !undos.length;
}

async function save(event) {
  event.preventDefault();
  if (isSending) return;
  const range = selection();
  form.elements.seen.value = view.sheet.seen(range);
  view.sheet.expect(range, typedValues());
  view.show(view.sheet);
  const saved = await send(form, range);
  if (saved) {
    for (const [, field] of valueFields()) field.value = '';
    form.querySelector('[name="/closed"][value=""]').checked = true;
    // After a change that cannot be undone, the button must not undo the one before it.
    if (saved.undo) undos.push(saved.undo);
    else if (saved.changed) undos.length = 0;
    withdrawWarning();
    offerUndo();
    if (cameFromGrid) grid.focus();
  }
  if (!cameFromGrid || !saved) outcome.firstChild?.scrollIntoView({ block: 'nearest' });
}

async function undo(event) {
  event.preventDefault();
  if (isSending || !undos.length) return;
  undoForm.elements.undo.value = undos.at(-1);
  const failed = !(await send(undoForm, { from: 0, to: Infinity, days: 127 }));
  // Only an undo that got no answer is worth another try.
  if (!failed || outcome.textContent !== grid.dataset.offline) undos.pop();
  offerUndo();
}

function showMonth() {
  view.startAt(Math.max(0, view.sheet.night(`${month.value}-01`)));
}

function typed(event) {
  if (!warning.contains(event.target)) withdrawWarning();
  if (event.target === rows) view.visit({ row: view.sheet.rows.findIndex((row) => row.key === rows.value) });
  const night = view.sheet.night(from.value);
  if (event.target === from && night >= 0 && night < view.sheet.nights) {
    if (to.value < from.value) to.value = from.value;
    view.startAt(Math.max(0, night - 1));
    view.visit({ night });
  }
  showSelection();
}

function start() {
  view = new View(grid, new Sheet(stored), {
    select,
    edit,
    describe: (text) => (detail.textContent = text),
    scroll: (night) => {
      const shown = view.sheet.text(night).slice(0, 7);
      if (month.value !== shown) month.value = shown;
    },
  });
  if (form.hidden) grid.ariaReadOnly = 'true';
  showMonth();
  showSelection();
  month.addEventListener('change', showMonth);
  for (const button of months.querySelectorAll('[data-months]')) {
    button.addEventListener('click', () => {
      month.selectedIndex = Math.max(0, Math.min(month.length - 1, month.selectedIndex + Number(button.dataset.months)));
      showMonth();
    });
  }
  form.addEventListener('input', typed);
  form.addEventListener('submit', save);
  form.addEventListener('pointerdown', () => (cameFromGrid = false));
  form.addEventListener('keydown', (event) => event.key === 'Escape' && grid.focus());
  undoForm.addEventListener('submit', undo);
  grid.addEventListener('keydown', (event) => {
    if ((event.ctrlKey || event.metaKey) && !event.shiftKey && event.code === 'KeyZ') undo(event);
  });
}

try {
  stored = await load();
} catch {
  // The form still works, as it does without scripts.
  grid.replaceChildren(notice('bad', grid.dataset.offline));
}
if (stored) start();
