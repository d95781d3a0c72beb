// What a guest has typed on the payment page outlasts a look at another page or another room. It is
// kept for this tab alone, and forgotten when a booking is shown or an hour has passed.

const KEY = 'guest-draft';
const KEPT_MS = 3_600_000;
const KEPT_FIELDS = /^\/(guest\/|room_guests\/|booker_name|arrival_time|requests)/;

/** @param {HTMLFormElement} form */
function keep(form) {
  const fields = [...form.elements].filter((field) => KEPT_FIELDS.test(field.name));
  // Another user of this tab has another address to begin with.
  const owner = form.dataset.owner;
  const draft = JSON.parse(sessionStorage.getItem(KEY));
  const wasRefused = document.getElementById('summary') !== null;
  if (draft?.owner === owner && Date.now() < draft.until && !wasRefused) {
    for (const field of fields) field.value = draft.values[field.name] ?? field.value;
  }
  form.addEventListener('input', () => {
    const values = Object.fromEntries(fields.map((field) => [field.name, field.value]));
    sessionStorage.setItem(KEY, JSON.stringify({ owner, until: Date.now() + KEPT_MS, values }));
  });
}

const form = document.getElementById('booking');
if (form) keep(form);
else sessionStorage.removeItem(KEY);
