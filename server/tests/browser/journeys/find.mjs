// Finding a hotel: a family's search, filters, the map, a hotel's offers as they change, and no scripts.

// Enough for a second page of results.
export const hotels = 28;

const PHUKET = { en: 'Phuket', th: 'ภูเก็ต' };
// Only the hotels that `newHotel` makes lie exactly here.
const HERE = 'near=7.88,98.39&radius_km=0';

export default async function (given) {
  const { api, day, open, t } = given;
  const owner = await api.newPartner();
  const hotel = await api.newHotel(owner, { name: 'Coral Cove', allotment: 3, nights: 100 });
  await api.ari(owner, [{ room_type: hotel.rooms[0].id, rate_plan: hotel.rooms[0].plans[0].id, from: day(43), to: day(43), closed: true }]);
  const scene = {
    ...given,
    owner,
    hotel,
    page: await open(null),
    stay: (from, to) => `check_in=${day(from)}&check_out=${day(to)}`,
    field: (page, label, ...values) => page.getByLabel(t(label, ...values), { exact: true }),
    button: (page, name) => page.getByRole('button', { name: t(name), exact: true }),
    link: (page, name) => page.getByRole('link', { name: t(name), exact: true }),
    query: (page) => Object.fromEntries(new URL(page.url()).searchParams),
  };
  for (const part of [family, compact, live, calendar, results, nothing, withoutScripts, crawlers]) await part(scene);
}

// Four adults and two children, who do not say how many rooms they need.
async function family({ page, demo, field, button, query, check, api, assert, day, lang, t }) {
  await page.goto('/');
  await field(page, 'Destination').fill(lang === 'th' ? 'ภูเก' : 'puket');
  await page.getByRole('listbox').getByRole('option').first().waitFor();
  await page.keyboard.press('ArrowDown');
  await check(page, 'suggestions');
  await page.keyboard.press('Enter');
  assert.equal(await field(page, 'Destination').inputValue(), PHUKET[lang]);
  await field(page, 'Check-in').fill(day(30));
  assert.equal(await field(page, 'Check-out').inputValue(), day(32));
  await field(page, 'Adults').fill('4');
  await field(page, 'Children').fill('2');
  await field(page, 'Age of child {0}', 1).fill('5');
  await field(page, 'Age of child {0}', 2).fill('8');
  await check(page, 'home');
  await button(page, 'Search').click();
  await page.getByRole('heading', { name: t('Hotels in {0}', PHUKET[lang]) }).waitFor();
  assert.deepEqual(query(page), { destination: 'prv_83', check_in: day(30), check_out: day(32), adults: '4', children_ages: '5,8' });
  await check(page, 'search');

  await page.getByRole('link', { name: demo.hotel.name[lang] }).click();
  const offer = page.locator('.room', { hasText: t('{0} for your party', t('{0} rooms', 2)) }).locator('.offer').first();
  await offer.getByText(t('Price and terms in detail')).click();
  const parts = (await offer.locator('.facts').first().locator('dd').allInnerTexts()).map((text) => Number(text.replace(/\D/g, '')));
  const total = parts.pop();
  assert.equal(parts.reduce((sum, part) => sum + part), total);
  await check(page, 'hotel');

  // The form asks for a hold that the API grants, at the price that is shown.
  const body = await bodyOf(button(offer, 'Reserve'), '/holds');
  const guests = body.lines.flatMap((line) => Array(line.quantity).fill([...Array(line.adults).fill('adult'), ...line.children_ages]));
  assert.deepEqual([guests.length, guests.flat().sort()], [2, [5, 8, 'adult', 'adult', 'adult', 'adult']]);
  const hold = await api.post('guest', '/v1/holds', body);
  assert.equal(hold.quote.total.amount, total);
  await api.delete('guest', `/v1/holds/${hold.id}`);
}

// On a phone the first result is near the top, and rooms are short. Neither needs a script.
async function compact({ open, demo, stay, assert }) {
  const viewport = { width: 390, height: 844 };
  const page = await open(null, { js: false, viewport, isMobile: true });
  await page.goto(`/search?destination=prv_83&${stay(30, 32)}`);
  const { y } = await page.locator('.hit').first().boundingBox();
  assert(y <= 0.4 * viewport.height, `the first result starts at ${y} px`);

  await page.goto(`/hotels/${demo.hotel.id}?${stay(30, 32)}`);
  const rooms = await page.locator('.room:visible').count();
  const offers = await page.locator('.offer:visible').count();
  assert.equal(offers, demo.hotel.rooms.flatMap((room) => room.plans).length);
  const { height } = await page.locator('body').boundingBox();
  assert(height <= 1600 + 160 * (rooms + offers), `${rooms} rooms with ${offers} offers make a page of ${height} px`);
  await page.close();
}

// Others take the rooms and give one back, while the page stays open.
async function live({ page, hotel, owner, stay, button, check, api, assert, t }) {
  await page.goto(`/hotels/${hotel.id}?${stay(20, 22)}`);
  await page.getByText(t('{0} left', 3)).waitFor();
  await page.locator('#live[data-following]').waitFor({ state: 'attached' });
  // The page names the earliest expiry at the hotel, so this hold is the shortest.
  const first = await api.hold(owner, hotel, { ttl_s: 400 });
  await page.getByText(t('{0} left', 2)).waitFor();
  await Promise.all([api.hold(owner, hotel), api.hold(owner, hotel)]);
  const [hour, minute] = first.expires_at.slice(11, 16).split(':');
  await page.getByText(t('Held, may come back {0}', t('{0}:{1}', Number(hour), minute))).waitFor();
  assert.equal(await button(page, 'Reserve').count(), 0);
  await page.getByText(t('These dates are available:')).waitFor();
  await check(page, 'held');
  const entry = await api.post('guest', '/v1/waitlist', await bodyOf(button(page, 'Join the waitlist'), '/waitlist'));
  await api.delete('guest', `/v1/waitlist/${entry.id}`);
  await api.delete(owner, `/v1/holds/${first.id}`);
  await page.getByText(t('{0} left', 1)).waitFor();
  await button(page, 'Reserve').waitFor();
}

// The night of day 43 is closed: a stay can end on that day, but neither begin on it nor pass it.
async function calendar({ page, hotel, stay, field, button, query, check, assert, day, t }) {
  const cell = (later) => page.locator(`#d${day(later)}`);
  await page.goto(`/hotels/${hotel.id}?${stay(40, 41)}`);
  await page.getByText(t('Choose dates by price')).click();
  assert.match(await cell(41).innerText(), /1,500/);
  assert(await cell(43).isDisabled());
  await cell(40).focus();
  await page.keyboard.press('ArrowRight');
  await page.keyboard.press('Enter');
  await page.locator(`#d${day(43)}:enabled`).waitFor();
  assert(await cell(44).isDisabled());
  await check(page, 'calendar');
  await button(page, 'Choose another arrival').click();
  await page.locator(`#d${day(44)}:enabled`).waitFor();
  await cell(41).click();
  await page.locator(`#d${day(43)}[name=depart]`).click();
  await page.waitForURL((url) => url.searchParams.get('check_out') === day(43));
  assert.equal(query(page).check_in, day(41));

  await field(page, 'Promotion code').fill('NOSUCH');
  await button(page, 'Show prices').click();
  await page.locator('[name=promo_code][aria-invalid]').waitFor();
}

async function results({ page, hotel, stay, field, button, link, query, check, api, assert, phone, t }) {
  const everywhere = `bbox=97,5,106,21&${stay(60, 63)}`;
  const shown = () => page.locator('.hit h2 a').evaluateAll((links) => links.map((it) => it.pathname.split('/').pop()));
  const found = async (more) => (await api.get(null, `/v1/search?${everywhere}&${more}`)).items.map((it) => it.hotel.id);
  const arrive = (name) => page.waitForURL((url) => url.searchParams.has(name));
  await page.goto(`/search?${everywhere}`);
  await link(page, 'Lowest price').click();
  await arrive('sort');
  const first = await shown();
  await link(page, 'Next page').click();
  await arrive('cursor');
  assert.deepEqual([...first, ...(await shown())], await found('sort=price'));

  // A price is typed in the guest's currency, and the address has it as the API does.
  await api.put('admin', '/v1/admin/fx', { date: '2026-01-02', source: 'Test Bank', base: 'USD', rates: [{ currency: 'THB', rate: '30' }] });
  await page.reload();
  if (phone) await page.getByText(t('Filters'), { exact: true }).click();
  await field(page, 'Currency').selectOption('USD');
  await field(page, 'At most').fill('150');
  await field(page, '{0} stars', 3).check();
  await button(page, 'Apply filters').click();
  await arrive('max_price');
  assert.deepEqual([query(page).max_price, query(page).stars], ['15000', '3']);
  assert.deepEqual(await shown(), await found('sort=price&currency=USD&max_price=15000&stars=3'));
  await page.locator('.hit', { hasText: hotel.name.en }).getByText(/≈ (US)?\$150\.00/).waitFor();

  // The map is sent only when it is asked for, and a pin leads to its hotel.
  await page.goto(`/search?destination=prv_83&${stay(60, 63)}`);
  assert.equal(await page.locator('.map').count(), 0);
  await link(page, 'Map').click();
  const several = page.locator('.pin.many:visible').first();
  const counted = Number(await several.locator('text').textContent());
  await check(page, 'map');
  await several.click();
  await arrive('bbox');
  await page.locator('.hit').nth(counted - 1).waitFor();
  await page.goto(`/search?${HERE}&${stay(60, 63)}&view=map`);
  await page.locator('.map').getByRole('link', { name: hotel.name.en }).click();
  await page.getByRole('heading', { level: 1, name: hotel.name.en }).waitFor();
}

async function nothing({ page, hotel, stay, query, check, assert, day, t }) {
  for (const [asked, reason, proposal] of [
    [`${stay(30, 32)}&stars=5`, 'Hotels here have rooms, but none passes your filters.', { check_in: day(30), stars: undefined }],
    [`${stay(30, 32)}&adults=6&rooms=1`, 'No hotel here has this number of rooms for your party.', { adults: '6', rooms: undefined }],
    [stay(43, 45), 'The hotels here are full or closed on these dates.', { check_in: day(44), check_out: day(46) }],
  ]) {
    await page.goto(`/search?${HERE}&${asked}`);
    await page.getByText(t(reason)).waitFor();
    if (proposal.check_out) await check(page, 'nothing');
    await page.locator('.proposals a').first().click();
    await page.getByRole('link', { name: hotel.name.en }).waitFor();
    for (const [name, value] of Object.entries(proposal)) assert.equal(query(page)[name], value, name);
  }
}

// An unclear name and a missing age are asked back, and nothing that was typed is lost.
async function withoutScripts({ open, hotel, field, button, query, check, api, assert, day, lang, t }) {
  const page = await open('guest', { js: false });
  await page.goto('/');
  await field(page, 'Destination').fill('phu');
  await field(page, 'Children').fill('1');
  await button(page, 'Search').click();
  await page.locator('[name=q][aria-invalid]').waitFor();
  await check(page, 'which-place');
  await page.locator('.proposals').getByText(PHUKET[lang], { exact: true }).first().click();
  await page.locator('[name=age_1][aria-invalid]').fill('7');
  await field(page, 'Check-in').fill(day(30));
  await button(page, 'Search').click();
  await page.locator('.error', { hasText: t('Choose a day after the check-in.') }).waitFor();
  await field(page, 'Check-out').fill(day(31));
  await button(page, 'Search').click();
  await page.getByText(t('Save this search')).click();
  assert.equal(query(page).children_ages, '7');
  const saved = await page.locator('[action="/saved-searches"] [name=query]').inputValue();
  assert((await api.get(null, `/v1/search?${saved}`)).items.some((it) => it.hotel.id === hotel.id));

  await page.getByRole('link', { name: hotel.name.en }).click();
  await page.getByText(t('Choose dates by price')).click();
  await page.locator(`#d${day(33)}[name=arrive]`).click();
  await page.locator(`#d${day(36)}[name=depart]`).click();
  await page.waitForURL((url) => url.searchParams.get('check_out') === day(36));
  assert.deepEqual(query(page), { check_in: day(33), check_out: day(36), adults: '2', children_ages: '7' });
}

// What is public, and that a hotel that is not on sale is not.
async function crawlers({ page, open, owner, demo, node, api, assert, lang, t }) {
  const hotel = await api.newHotel(owner, { name: 'Cove </script><b>', nights: 1 });
  const address = `${node.url}/hotels/${hotel.id}`;
  await page.goto(`${address}?adults=3&lang=${lang}`);
  assert.equal(await page.locator('link[rel=canonical]').getAttribute('href'), `${address}?lang=${lang}`);
  assert.equal(await page.locator('link[hreflang=x-default]').getAttribute('href'), address);
  const described = JSON.parse(await page.locator('[type="application/ld+json"]').textContent());
  assert.deepEqual([described['@type'], described.name, described.url], ['Hotel', hotel.name.en, address]);

  const follow = (text, pattern) => api.get(null, text.match(pattern)[1].replace(node.url, ''));
  const index = await follow(await api.get(null, '/robots.txt'), /^Sitemap: (.*)$/m);
  const sitemap = await follow(index, /<loc>(.*?)</);
  assert.deepEqual([sitemap.includes(hotel.id), sitemap.includes(demo.pending.id)], [true, false]);
  const partner = await open(await api.newPartner());
  for (const path of [`/hotels/${demo.pending.id}`, `/hotels/${demo.pending.id}/calendar`]) {
    for (const visitor of [page, partner]) assert.equal((await visitor.request.get(path)).status(), 404);
  }
  const admin = await open('admin');
  await admin.goto(`/hotels/${demo.pending.id}`);
  await admin.getByText(t('This is a preview. The hotel is not on sale, so guests cannot see this page.')).waitFor();
}

/** The API's body for the form of a button, which must post to `action`. */
async function bodyOf(button, action) {
  const [sentTo, fields] = await button.evaluate(({ form }) => [form.getAttribute('action'), [...new FormData(form)]]);
  if (sentTo !== action) throw new Error(`the form posts to ${sentTo}`);
  const body = { lines: [] };
  for (const [pointer, text] of fields.filter(([name]) => name.startsWith('/'))) {
    const names = pointer.split('/').slice(1);
    const last = names.pop();
    const value = last === 'children_ages' ? JSON.parse(`[${text}]`) : /^\d+$/.test(text) ? Number(text) : text;
    names.reduce((object, name) => (object[name] ??= {}), body)[last] = value;
  }
  return body;
}
