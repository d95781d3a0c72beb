// What every page gets from scripts. All of it is optional.

// The summary of errors is read first.
document.getElementById('summary')?.focus();

// On a phone, the current tab may be out of sight.
for (const tab of document.querySelectorAll('.tabs [aria-current]')) {
  tab.parentElement.scrollLeft = tab.offsetLeft - tab.parentElement.clientWidth / 3;
}

// A form that is on its way is not sent again. The server would count it once anyway.
document.addEventListener('submit', (event) => {
  const form = event.target;
  if (event.defaultPrevented || form.method !== 'post') return;
  if (form.classList.contains('sending')) return event.preventDefault();
  form.classList.add('sending');
  // A download, or a stopped request, leaves the page as it is.
  setTimeout(() => form.classList.remove('sending'), 3000);
});
addEventListener('pageshow', () => {
  for (const form of document.querySelectorAll('.sending')) form.classList.remove('sending');
});

// A date field takes 2570 for a far year. This runs before its `max` and other scripts see that.
addEventListener('input', ({ target }) => {
  const year = target.type === 'date' && /^2[4-6]\d\d(?=-)/.exec(target.value)?.[0];
  if (year) target.value = target.value.replace(year, year - 543);
}, true);
