// The health page: htmx asks again and again; this pauses it, and says when an update has failed.

const [live, pause, stale] = ['live', 'pause', 'stale'].map((id) => document.getElementById(id));
let isPaused = false;

pause.addEventListener('click', () => {
  isPaused = !isPaused;
  pause.textContent = isPaused ? pause.dataset.resume : pause.dataset.pause;
});

// An answer that is on its way when the pause begins is dropped too.
for (const name of ['htmx:beforeRequest', 'htmx:beforeSwap']) {
  live.addEventListener(name, (event) => {
    if (isPaused || document.hidden) event.preventDefault();
  });
}

// A table that was scrolled sideways stays where it is.
let scrolled = [];
live.addEventListener('htmx:beforeSwap', () => {
  scrolled = [...live.querySelectorAll('.scroll')].map((it) => [it.id, it.scrollLeft]);
});
live.addEventListener('htmx:afterSwap', () => {
  for (const [id, left] of scrolled) document.getElementById(id)?.scrollTo({ left });
});

live.addEventListener('htmx:afterRequest', ({ detail }) => {
  stale.hidden = detail.xhr.status === 200;
});
