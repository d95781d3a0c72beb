// What one cell of the grid says: in short, as `cell.rs` does in the month's table, and in full.

import { UNSET } from 'asset:grid-sheet.js';

const LIMITS = ['min_stay_arrival', 'max_stay_arrival', 'min_stay_through', 'max_stay_through'];
const formats = [];

function amount(minor, decimals) {
  const shown = minor % 10 ** decimals ? decimals : 0;
  formats[shown] ??= new Intl.NumberFormat('en', { minimumFractionDigits: shown });
  return formats[shown].format(minor / 10 ** decimals);
}

const isShut = (row, night) => Boolean(row && (row.values.closed[night] || isShut(row.above, night)));

function hotel({ words }) {
  return { main: words.open, note: '', look: 'quiet', facts: [] };
}

function room({ words }, row, night) {
  const of = (name) => row.values[name][night];
  const limit = Math.max(0, of('allotment') - of('out_of_order')) + of('overbook');
  const left = limit - of('sold') - of('held') - of('blocked');
  const others = ['sold', 'held', 'blocked', 'out_of_order', 'overbook'].filter(of);
  return {
    main: left < 0 ? `−${-left}` : String(left),
    note: `${of('sold')}${of('held') ? `+${of('held')}` : ''}/${of('allotment')}`,
    look: left < 0 ? 'short' : left === 0 ? 'full' : '',
    facts: [
      left < 0 ? `${words.short}: ${-left}` : !isShut(row, night) && `${words.available}: ${left}`,
      ...['allotment', ...others].map((name) => `${words[name]}: ${of(name)}`),
    ],
  };
}

function plan({ words, decimals }, row, night) {
  const of = (name) => row.values[name][night];
  const limits = LIMITS.map((name) => Math.max(0, of(name) === UNSET ? row.defaults[name] : of(name)));
  const [least, most] = [Math.max(limits[0], limits[2]), Math.min(limits[1] || Infinity, limits[3] || Infinity)];
  const price = of('price') === UNSET ? '' : amount(of('price'), decimals);
  const marks = [
    of('closed_to_arrival') && '×→',
    of('closed_to_departure') && '→×',
    least > 1 && `${least}+`,
    most < Infinity && `≤${most}`,
    of('overlaid') && '*',
  ];
  return {
    main: price || words.no_price,
    note: of('closed') ? price : marks.filter(Boolean).join(' '),
    look: !price ? 'quiet' : isShut(row, night) ? 'idle' : '',
    facts: [
      price ? `${words.price}: ${price}` : words.no_price,
      ...LIMITS.map((name, at) => limits[at] && `${words[name]}: ${limits[at]}`),
      ...['closed_to_arrival', 'closed_to_departure', 'overlaid'].filter(of).map((name) => words[name]),
    ],
  };
}

/** Its main text, the note below it, its classes, and all that is known about it. */
export function face(sheet, row, night) {
  const { words } = sheet;
  const said = { hotel, room, plan }[row.kind](sheet, row, night);
  const shut = isShut(row, night);
  if (row.kind === 'plan' ? row.values.closed[night] : shut) Object.assign(said, { main: words.shut, look: 'shut' });
  const states = ['changed', 'pending'].filter((state) => row[state].has(night));
  const facts = [...states.map((state) => words[state]), shut ? words.closed : row.kind === 'hotel' && words.open, ...said.facts];
  return { ...said, look: [said.look, ...states].join(' '), facts: facts.filter(Boolean).join(' · ') };
}
