// An ARIA grid that has elements only for the cells in sight and for the active one.
// It reports what the pointer and the keys select; `grid.js` keeps the selection.

import { face } from 'asset:grid-face.js';

const REM = parseFloat(getComputedStyle(document.documentElement).fontSize);
const [WIDTH, HEIGHT] = [4.5 * REM, 3 * REM];
/** The position of the row of dates, and of the column of names. */
const HEAD = -1;
/** About so many cells are made in one frame while the grid scrolls; the rest follow in the next. */
const CELLS_PER_FRAME = 32;
const locale = document.documentElement.lang === 'th' ? 'th' : 'en-GB';
const format = (parts) => new Intl.DateTimeFormat(locale, { timeZone: 'UTC', ...parts });
const [WEEKDAY, DAY] = [format({ weekday: 'short' }), format({ day: 'numeric', month: 'short' })];
const clamp = (value, last) => Math.max(0, Math.min(last, value));

function element(tag, attributes, ...children) {
  const made = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
  made.append(...children);
  return made;
}

/** The head, the positions `from..=to`, and `also`, in order. */
function positions(from, to, also) {
  const all = new Set([HEAD, also]);
  for (let at = from; at <= to; at++) all.add(at);
  return [...all].sort((a, b) => a - b);
}

/** Gives `parent` one child for each wanted position, and keeps those that it has. */
function reconcile(parent, wanted, make) {
  for (const child of [...parent.children]) if (!wanted.includes(child.position)) child.remove();
  let next = parent.firstElementChild;
  for (const position of wanted) {
    if (next?.position === position) next = next.nextElementSibling;
    else parent.insertBefore(Object.assign(make(position), { position }), next);
  }
}

export class View {
  active = { row: 0, night: 0 };
  anchor = this.active;
  /** `{keys, from, to, days}`. */
  selection = { keys: new Set() };

  /** `on` has `select(keys, from, to)`, `edit(row, digit)`, `describe(text)` and `scroll(night)`. */
  constructor(grid, sheet, on) {
    Object.assign(this, { grid, on, body: element('div', { role: 'rowgroup' }) });
    grid.style.setProperty('--night', `${WIDTH}px`);
    grid.style.setProperty('--line-height', `${HEIGHT}px`);
    grid.setAttribute('role', 'grid');
    grid.setAttribute('aria-multiselectable', 'true');
    grid.replaceChildren(this.body);
    this.show(sheet);
    grid.addEventListener('scroll', () => this.drawSoon());
    new ResizeObserver(() => this.draw()).observe(grid);
    grid.addEventListener('keydown', (event) => this.key(event));
    grid.addEventListener('pointerdown', (event) => this.press(event));
    grid.addEventListener('click', (event) => this.tap(event));
    grid.addEventListener('dblclick', () => on.edit(this.sheet.rows[this.active.row]));
    grid.addEventListener('mousedown', (event) => event.shiftKey && event.preventDefault());
  }

  show(sheet) {
    this.sheet = sheet;
    [this.active, this.anchor] = [this.within(this.active), this.within(this.anchor)];
    this.grid.setAttribute('aria-rowcount', sheet.rows.length + 1);
    this.grid.setAttribute('aria-colcount', sheet.nights + 1);
    this.grid.style.setProperty('--rows', sheet.rows.length + 1);
    this.body.style.width = `calc(var(--names) + ${sheet.nights * WIDTH}px)`;
    this.body.replaceChildren();
    this.draw();
  }

  within({ row, night }) {
    return { row: clamp(row, this.sheet.rows.length - 1), night: clamp(night, this.sheet.nights - 1) };
  }

  firstInSight() {
    return Math.round(this.grid.scrollLeft / WIDTH);
  }

  namesWidth() {
    return this.body.firstChild.firstChild.offsetWidth;
  }

  /** Once a frame. It reads before it writes, so that the browser lays the page out once. */
  drawSoon() {
    this.frame ??= requestAnimationFrame(() => {
      this.frame = null;
      const night = this.firstInSight();
      this.draw(CELLS_PER_FRAME);
      this.on.scroll(night);
    });
  }

  draw(cellsMax = Infinity) {
    const { scrollLeft, scrollTop, clientWidth, clientHeight } = this.grid;
    const first = this.within({ row: Math.floor(scrollTop / HEIGHT) - 1, night: Math.floor(scrollLeft / WIDTH) - 2 });
    const last = this.within({
      row: Math.floor((scrollTop + clientHeight) / HEIGHT),
      night: Math.floor((scrollLeft + clientWidth) / WIDTH),
    });
    const nights = positions(first.night, last.night, this.active.night);
    reconcile(this.body, positions(first.row, last.row, this.active.row), (row) => this.line(row));
    let made = 0;
    for (const line of this.body.children) {
      if (made >= cellsMax) {
        this.drawSoon();
        break;
      }
      reconcile(line, nights, (night) => (made++, this.cell(line.position, night)));
      if (line.position !== HEAD) this.highlight(line);
    }
    this.grid.setAttribute('aria-activedescendant', `c${this.active.row}-${this.active.night}`);
  }

  highlight(line) {
    const isChosen = this.selection.keys.has(this.sheet.rows[line.position].key);
    for (const cell of line.children) {
      if (cell.position === HEAD) continue;
      const selected = String(isChosen && this.sheet.has(this.selection, cell.position));
      if (cell.ariaSelected !== selected) cell.ariaSelected = selected;
      const isActive = line.position === this.active.row && cell.position === this.active.night;
      cell.classList.toggle('active', isActive);
    }
  }

  line(row) {
    const line = element('div', { role: 'row', 'aria-rowindex': row + 2, class: this.sheet.rows[row]?.kind ?? 'dates' });
    if (row !== HEAD) line.style.top = `${(row + 1) * HEIGHT}px`;
    return line;
  }

  cell(at, night) {
    const [row, date] = [this.sheet.rows[at], this.sheet.date(night)];
    const make = (role, attributes, main, note) =>
      element('div', { role, 'aria-colindex': night + 2, ...attributes }, element('span', {}, main), element('small', {}, note));
    if (night === HEAD) {
      return row
        ? make('rowheader', { class: 'name', title: row.full_name }, row.name, row.note)
        : make('columnheader', { class: 'name' }, this.grid.ariaLabel, '');
    }
    const place = `${this.sheet.weekday(night) > 4 ? 'weekend' : ''} ${date.getUTCDate() === 1 ? 'first' : ''}`;
    const said = row && face(this.sheet, row, night);
    const cell = row
      ? make('gridcell', { id: `c${at}-${night}`, class: `${place} ${said.look}`, 'aria-description': said.facts }, said.main, said.note)
      : make('columnheader', { class: place }, DAY.format(date), WEEKDAY.format(date));
    cell.style.left = `calc(var(--names) + ${night * WIDTH}px)`;
    return cell;
  }

  /** Says all about the active cell. */
  describe() {
    const [row, { night }] = [this.sheet.rows[this.active.row], this.active];
    const date = this.sheet.date(night);
    this.on.describe(`${row.full_name}, ${WEEKDAY.format(date)} ${DAY.format(date)} — ${face(this.sheet, row, night).facts}`);
  }

  /** Makes a cell the active one, and selects it or the rectangle from the anchor to it. */
  move(cell, isExtended) {
    this.active = this.within(cell);
    if (!isExtended) this.anchor = this.active;
    const span = (axis) => [this.anchor[axis], this.active[axis]].sort((a, b) => a - b);
    const [top, bottom] = span('row');
    this.on.select(this.sheet.rows.slice(top, bottom + 1).map((row) => row.key), ...span('night'));
    this.describe();
  }

  /** Makes a cell the active one without selecting it, and scrolls to it. */
  visit(cell) {
    this.anchor = this.active = this.within({ ...this.active, ...cell });
    this.reveal();
    this.draw();
  }

  reveal() {
    const { grid, active } = this;
    const fit = (now, start, size, room) => Math.min(start, Math.max(now, start + size - room));
    grid.scrollLeft = fit(grid.scrollLeft, active.night * WIDTH, WIDTH, grid.clientWidth - this.namesWidth());
    grid.scrollTop = fit(grid.scrollTop, active.row * HEIGHT, HEIGHT, grid.clientHeight - HEIGHT);
  }

  /** Scrolls so that this night is the first in sight. */
  startAt(night) {
    this.grid.scrollLeft = night * WIDTH;
    this.anchor = this.active = this.within({ ...this.active, night });
    this.draw();
  }

  key(event) {
    const { row, night } = this.active;
    const months = (more) => {
      const date = this.sheet.date(night);
      return this.sheet.night(new Date(Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + more)).toISOString());
    };
    const to = {
      ArrowLeft: { night: night - 1 },
      ArrowRight: { night: night + 1 },
      ArrowUp: { row: row - 1 },
      ArrowDown: { row: row + 1 },
      PageUp: { night: months(-1) },
      PageDown: { night: months(1) },
      Home: { night: 0, row: event.ctrlKey ? 0 : row },
      End: { night: Infinity, row: event.ctrlKey ? Infinity : row },
      ' ': {},
    }[event.key];
    const isDigit = /^[\d๐-๙]$/.test(event.key) && !event.ctrlKey;
    if (event.altKey || event.metaKey || !(to || isDigit || ['Enter', 'F2'].includes(event.key))) return;
    event.preventDefault();
    if (to) {
      this.move({ row, night, ...to }, event.shiftKey);
      return this.reveal();
    }
    if (!(this.selection.from <= night && night <= this.selection.to)) this.move(this.active, false);
    this.on.edit(this.sheet.rows[row], isDigit ? event.key : '');
  }

  /** The cell of an event. A date stands for the whole hotel on that night. */
  target(event) {
    const cell = event.target.closest('[role=row] > *');
    return cell && cell.position !== HEAD && { row: Math.max(0, cell.parentElement.position), night: cell.position };
  }

  /** A finger scrolls when it drags, so it taps the first cell and then the last. */
  tap(event) {
    const cell = this.isTouched && this.target(event);
    if (!cell) return;
    this.move(cell, this.awaitsEnd);
    this.awaitsEnd = !this.awaitsEnd;
  }

  press(event) {
    this.isTouched = event.pointerType === 'touch';
    const cell = !this.isTouched && event.button === 0 && this.target(event);
    if (!cell) return;
    this.move(cell, event.shiftKey);
    const drag = new AbortController();
    let pointer = event;
    // Beyond an edge, the grid scrolls towards the pointer.
    const follow = (mayScroll) => {
      const { grid } = this;
      const box = grid.getBoundingClientRect();
      const [x, y] = [pointer.clientX - box.left - grid.clientLeft - this.namesWidth(), pointer.clientY - box.top - grid.clientTop - HEIGHT];
      const [inX, inY] = [clamp(x, grid.clientWidth - this.namesWidth() - 1), clamp(y, grid.clientHeight - HEIGHT - 1)];
      const isOnDates = event.target.closest('.dates');
      if (mayScroll) grid.scrollBy(Math.sign(x - inX) * WIDTH, isOnDates ? 0 : Math.sign(y - inY) * HEIGHT);
      const row = isOnDates ? 0 : Math.floor((inY + grid.scrollTop) / HEIGHT);
      const night = Math.floor((inX + grid.scrollLeft) / WIDTH);
      if (row !== this.active.row || night !== this.active.night) this.move({ row, night }, true);
    };
    const timer = setInterval(() => pointer !== event && follow(true), 100);
    const listen = (name, listener) => addEventListener(name, listener, { signal: drag.signal });
    listen('pointermove', (moved) => {
      pointer = moved;
      follow(false);
    });
    for (const name of ['pointerup', 'pointercancel']) {
      listen(name, () => {
        clearInterval(timer);
        drag.abort();
      });
    }
  }
}
