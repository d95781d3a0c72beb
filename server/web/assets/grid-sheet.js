// The values of a calendar by row and night. A night is its position, from 0 for today.

const DAY_MS = 86_400_000;
export const UNSET = -1;

export class Sheet {
  /** From the reply of `calendar/nights`. */
  constructor(reply) {
    Object.assign(this, reply);
    let room;
    for (const row of this.rows) {
      if (row.kind === 'room') room = row;
      row.above = { room: this.rows[0], plan: room }[row.kind];
      row.pending = new Set();
      row.changed = new Set();
      row.values = {};
      for (const [name, runs] of Object.entries(row.runs)) {
        const values = (row.values[name] = new Float64Array(this.nights));
        for (let at = 0, night = 0; at < runs.length; at += 2) {
          values.fill(runs[at + 1], night, (night += runs[at]));
        }
      }
    }
  }

  date(night) {
    return new Date((this.first + night) * DAY_MS);
  }

  /** `2027-04-13`. */
  text(night) {
    return this.date(night).toISOString().slice(0, 10);
  }

  /** NaN if the text is no date. */
  night(text) {
    return Date.parse(text) / DAY_MS - this.first;
  }

  /** 0 is Monday. */
  weekday(night) {
    return (this.first + night + 3) % 7;
  }

  has({ from, to, days }, night) {
    return night >= from && night <= to && ((days >> this.weekday(night)) & 1) === 1;
  }

  nightsOf(range) {
    return [...Array(this.nights).keys()].filter((night) => this.has(range, night));
  }

  /** The checksums of all rows in a range, as `Row::mark` computes them. */
  seen(range) {
    const nights = this.nightsOf(range);
    const marks = this.rows.map((row) => {
      let sum = 1;
      const columns = row.written.map((name) => row.values[name]);
      for (const night of nights) {
        for (const values of columns) {
          sum = Math.imul(sum ^ values[night], 0x9e3779b1);
          sum = (sum << 13) | (sum >>> 19);
        }
      }
      return `${row.key}:${sum >>> 0}`;
    });
    return [this.first + range.from, this.first + range.to, range.days, ...marks].join(' ');
  }

  /** Shows values before the server has them, in the rows where it will put them. */
  expect(range, values) {
    const nights = this.nightsOf(range);
    const isCovered = (row) => row && (range.keys.has(row.key) || isCovered(row.above));
    for (const row of this.rows) {
      for (const [name, value] of values) {
        const isRestriction = !['closed', 'allotment', 'price'].includes(name);
        const takes = isRestriction ? isCovered(row) : range.keys.has(row.key);
        if (!takes || !row.written.includes(name) || (name === 'price' && row.is_derived)) continue;
        for (const night of nights) {
          row.values[name][night] = value;
          row.pending.add(night);
        }
      }
    }
  }

  /** Marks the cells of a range whose written values differ from those of an earlier sheet. */
  markChanges(earlier, range) {
    if (earlier.first !== this.first) return;
    const nights = this.nightsOf(range);
    for (const row of this.rows) {
      const was = earlier.rows.find((other) => other.key === row.key);
      const differs = (night) => row.written.some((it) => row.values[it][night] !== was.values[it][night]);
      if (was) row.changed = new Set(nights.filter(differs));
    }
  }
}
