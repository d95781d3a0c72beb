// A page stays alive until the next one arrives. Loading it again meanwhile would cancel what its reader has asked for.

const LEAVING_MS = 30_000;

let leftAt = -Infinity;
addEventListener('beforeunload', () => { leftAt = performance.now(); });

/** Calls `load` once the page is not being left. A download, or a stopped request, leaves it as it is. */
export function unlessLeaving(load) {
  const wait = leftAt + LEAVING_MS - performance.now();
  if (wait > 0) setTimeout(unlessLeaving, wait, load);
  else load();
}
