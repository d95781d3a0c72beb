// The form for a trip: suggestions for the destination, a field for each child's age, and dates that
// stay in order.

const DAY_MS = 86_400_000;
const TYPING_MS = 120;

for (const form of document.querySelectorAll('form.trip')) {
  followChildren(form);
  keepNights(form.elements.check_in, form.elements.check_out);
  const where = form.querySelector('.where');
  if (where) suggest(where, form.elements.q, form.elements.destination);
}

// A popular destination is searched for the dates and guests in the form.
document.querySelector('.popular')?.addEventListener('click', ({ target }) => {
  const link = target.closest('a');
  if (!link) return;
  const query = new URLSearchParams(new FormData(document.querySelector('form.trip')));
  query.delete('q');
  query.set('destination', new URL(link.href).searchParams.get('destination'));
  link.search = query;
});

function followChildren(form) {
  const count = form.querySelector('[name=children]');
  const show = () => {
    form.querySelectorAll('.ages > div').forEach((field, at) => {
      const input = field.querySelector('input');
      field.hidden = input.disabled = !(at < count.valueAsNumber);
      input.required = true;
    });
  };
  count.addEventListener('input', show);
  addEventListener('pageshow', show);
  show();
}

// A check-out that the check-in has passed moves along, and keeps the number of nights.
function keepNights(arrival, departure) {
  const length = () => departure.valueAsNumber - arrival.valueAsNumber;
  let kept = length() > 0 ? length() : DAY_MS;
  departure.addEventListener('change', () => {
    if (length() > 0) kept = length();
  });
  arrival.addEventListener('change', () => {
    if (arrival.validity.valid && !(length() > 0)) departure.valueAsNumber = arrival.valueAsNumber + kept;
  });
}

// An editable combobox with a list, as the ARIA Authoring Practices describe it.
function suggest(where, input, id) {
  const list = where.querySelector('[role=listbox]');
  const status = where.querySelector('[role=status]');
  let active = null, timer, request;
  input.setAttribute('role', 'combobox');
  input.setAttribute('aria-autocomplete', 'list');
  input.setAttribute('aria-controls', list.id);

  const activate = (option) => {
    active?.removeAttribute('aria-selected');
    active = option;
    if (!option) return input.removeAttribute('aria-activedescendant');
    option.setAttribute('aria-selected', 'true');
    input.setAttribute('aria-activedescendant', option.id);
    option.scrollIntoView({ block: 'nearest' });
  };
  const open = (isOpen) => {
    activate(null);
    list.hidden = !isOpen;
    input.setAttribute('aria-expanded', isOpen);
  };
  const forget = () => {
    clearTimeout(timer);
    request?.abort();
  };
  const close = () => {
    forget();
    open(false);
  };
  const choose = (option) => {
    input.value = option.dataset.name;
    id.value = option.dataset.id;
    // The area of the map belongs to the place before.
    for (const name of ['bbox', 'near', 'radius_km']) input.form.elements[name]?.remove();
    close();
  };
  const load = async () => {
    request = new AbortController();
    try {
      const reply = await fetch(`/search/suggestions?q=${encodeURIComponent(input.value)}`, { signal: request.signal });
      list.innerHTML = reply.ok ? await reply.text() : '';
      open(list.children.length > 0);
      status.textContent = reply.ok && list.hidden ? where.dataset.none : '';
    } catch {
      // The server resolves a typed name too.
    }
  };

  input.addEventListener('input', () => {
    if (!input.value.trim()) return close();
    forget();
    activate(null);
    timer = setTimeout(load, TYPING_MS);
  });
  input.addEventListener('keydown', (event) => {
    if (event.isComposing) return;
    if (event.key === 'Escape') return close();
    if (event.key === 'Tab' && active) return choose(active);
    if (event.key === 'Enter' && active) choose(active);
    else if (event.key === 'ArrowDown' && list.hidden) load();
    else if (event.key === 'ArrowDown') activate(active?.nextElementSibling ?? list.firstElementChild);
    else if (event.key === 'ArrowUp' && !list.hidden) activate(active?.previousElementSibling ?? list.lastElementChild);
    else return;
    event.preventDefault();
  });
  input.addEventListener('blur', close);
  // The field keeps the focus while an option is pressed.
  list.addEventListener('mousedown', (event) => event.preventDefault());
  list.addEventListener('click', (event) => {
    const option = event.target.closest('[role=option]');
    if (option) choose(option);
  });
  open(false);
}
