// The API, for setting a scene and for asserting what pages have done.

import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';

const unique = () => randomUUID().slice(0, 8);

/** The date in Thailand so many days from now, as `2027-04-13`. */
export function day(later) {
  return new Date(Date.now() + (7 + 24 * later) * 3_600_000).toISOString().slice(0, 10);
}

/**
 * `who` is 'guest', 'partner' or 'admin' for the demo's accounts, a user from `register`, a token, or null.
 */
export function apiOf(node) {
  const tokens = new Map();

  async function token(who) {
    const account = node.accounts[who] ?? who;
    if (!account?.email) return account;
    if (!tokens.has(account)) {
      const { email, password } = account;
      tokens.set(account, (await api.post(null, '/v1/auth/token', { email, password })).access_token);
    }
    return tokens.get(account);
  }

  /** Returns `{ status, headers, body }`, whatever the status. */
  async function send(who, method, path, body, headers = {}) {
    const bearer = await token(who);
    const reply = await fetch(node.url + path, {
      method,
      body: typeof body === 'string' || body instanceof Uint8Array ? body : JSON.stringify(body),
      headers: {
        connection: 'close',
        ...(bearer && { authorization: `Bearer ${bearer}` }),
        ...(body !== undefined && { 'content-type': 'application/json' }),
        ...(method !== 'GET' && { 'idempotency-key': randomUUID() }),
        ...(['PUT', 'PATCH'].includes(method) && { 'if-match': '*' }),
        ...Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value])),
      },
    });
    const text = await reply.text();
    const isJson = /^application\/(problem\+)?json/.test(reply.headers.get('content-type'));
    return { status: reply.status, headers: reply.headers, body: isJson ? JSON.parse(text) : text };
  }

  /** Returns the body of a success; anything else is an error. */
  const succeeding = (method) => async (who, path, body, headers) => {
    const reply = await send(who, method, path, body, headers);
    assert(reply.status < 300, `${method} ${path}: ${reply.status} ${JSON.stringify(reply.body)}`);
    return reply.body;
  };

  const api = {
    token,
    send,
    get: succeeding('GET'),
    post: succeeding('POST'),
    put: succeeding('PUT'),
    patch: succeeding('PATCH'),
    delete: succeeding('DELETE'),

    /** A new guest: `{ id, email, password }`. */
    async register(name = 'Nok Example') {
      const user = { email: `user-${unique()}@example.com`, password: 'mango and sticky rice' };
      const made = await api.post(null, '/v1/auth/register', { ...user, name });
      tokens.set(Object.assign(user, { id: made.user.id }), made.access_token);
      return user;
    },

    /** The owner of a new organisation, whose id is `partner_id`. */
    async newPartner({ name = `Company ${unique()}`, approved = true } = {}) {
      const user = await api.register();
      user.partner_id = (await api.post(user, '/v1/partner', { name })).id;
      if (approved) await api.post('admin', `/v1/admin/partners/${user.partner_id}/approve`);
      tokens.delete(user);
      return user;
    },

    /** Sends lines of availability and rates; `seq` is added. */
    async ari(who, lines) {
      const body = lines.map((line, at) => `${JSON.stringify({ seq: at + 1, ...line })}\n`).join('');
      const answer = await api.post(who, `/v1/ari?source=s${unique()}`, body, { 'content-type': 'application/x-ndjson' });
      assert.match(answer, /"stale":0,"rejected":0,"complete":true/);
    },

    /** A hotel on sale in Phuket, in the shape of `demo.hotel`; each room type sleeps four and has one plan. */
    async newHotel(owner, { name = `Hotel ${unique()}`, roomTypes = 1, allotment = 5, price = 150_000, nights = 120 } = {}) {
      const both = (text) => ({ en: text, th: text });
      const place = { province: 'TH-83', lat: 7.88, lon: 98.39 };
      const hotel = await api.post(owner, '/v1/hotels', { name: both(name), ...place, stars: 3 });
      const rooms = [];
      for (let number = 1; number <= roomTypes; number++) {
        const beds = { max_adults: 4, max_children: 2, max_occupancy: 4 };
        const room = await api.post(owner, `/v1/hotels/${hotel.id}/room-types`, { name: both(`Room ${number}`), ...beds });
        const plan = await api.post(owner, `/v1/room-types/${room.id}/rate-plans`, { name: both('Standard'), tax_inclusive: true });
        rooms.push({ ...room, plans: [plan] });
      }
      await api.post(owner, `/v1/hotels/${hotel.id}/submit`);
      await api.post('admin', `/v1/admin/hotels/${hotel.id}/approve`);
      const range = { from: day(0), to: day(nights - 1) };
      await api.ari(owner, rooms.flatMap((room) => [
        { room_type: room.id, ...range, allotment },
        { room_type: room.id, rate_plan: room.plans[0].id, ...range, price },
      ]));
      return { ...hotel, rooms };
    },

    /** Holds one room for two adults. `from` is in days from today. */
    hold(who, hotel, { room = hotel.rooms[0], plan = room.plans[0], from = 20, nights = 2, ...more } = {}) {
      const lines = [{ room_type_id: room.id, rate_plan_id: plan.id, adults: 2 }];
      return api.post(who, '/v1/holds', { hotel_id: hotel.id, check_in: day(from), check_out: day(from + nights), lines, ...more });
    },

    /** Holds as above, and pays. */
    async book(who, hotel, { guest = { name: 'Nok Example', email: 'nok@example.com' }, payment, ...stay } = {}) {
      const hold = await api.hold(who, hotel, stay);
      return api.post(who, '/v1/bookings', { hold_id: hold.id, guest, payment: payment ?? { method: 'mock', token: 'tok_ok' } });
    },
  };
  return api;
}

/** The demo's accounts, the partner's `hotel` with `rooms` and their `plans`, and the `pending` hotel. */
export async function demoOf(node, api) {
  const [hotel] = (await api.get('partner', '/v1/hotels')).items;
  const rooms = (await api.get('partner', `/v1/hotels/${hotel.id}/room-types`)).items;
  for (const room of rooms) room.plans = (await api.get('partner', `/v1/room-types/${room.id}/rate-plans`)).items;
  const [pending] = (await api.get('admin', '/v1/admin/hotels?status=pending')).items;
  return { ...node.accounts, hotel: { ...hotel, rooms }, pending };
}
