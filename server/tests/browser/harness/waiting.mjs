// How long a step may take, and waiting for a condition.

import { setTimeout as pause } from 'node:timers/promises';

export const PATIENCE_MS = Number(process.env.HOLDFAST_BROWSER_PATIENCE_S ?? 30) * 1000;

/** Asks until the answer is truthy, and returns it. */
export async function until(what, ask) {
  const deadline = performance.now() + PATIENCE_MS;
  for (;;) {
    const answer = await ask();
    if (answer) return answer;
    if (performance.now() > deadline) throw new Error(`waited in vain until ${what}`);
    await pause(50);
  }
}
