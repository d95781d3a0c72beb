// An admin's day: approvals, suspensions, taxes, rates, promotions, users, the audit trail and health.

import { once } from 'node:events';
import net from 'node:net';
import readline from 'node:readline';

// A mail server that takes everything, except for the addresses in `unknown`.
const unknown = new Set();
const smtp = net.createServer((socket) => {
  let isInMail = false;
  const answer = (line) => {
    if (isInMail) return (isInMail = line !== '.') ? null : 250;
    if (line === 'DATA') return (isInMail = true) && 354;
    return unknown.has(line.match(/^RCPT TO:<(.*)>/)?.[1]) ? 550 : 250;
  };
  socket.unref().write('220 .\r\n');
  readline.createInterface(socket).on('error', () => {}).on('line', (line) => {
    const status = answer(line);
    if (status) socket.write(`${status} .\r\n`);
  });
});
await once(smtp.listen(0, '127.0.0.1').unref(), 'listening');

export const env = {
  HOLDFAST_PAYMENTS_PROVIDERS: 'mock,promptpay',
  HOLDFAST_MAIL_FROM: 'Holdfast <no-reply@example.com>',
  HOLDFAST_MAIL_SMTP: `smtp://127.0.0.1:${smtp.address().port}`,
};

export default async function (given) {
  const { open, t, api } = given;
  const page = await open('admin');
  const main = page.locator('main');
  const exact = { exact: true };
  const owner = await api.newPartner({ name: 'Lanta <i>Stays</i>' });
  const scene = {
    ...given,
    page,
    main,
    owner,
    hotel: await api.newHotel(owner, { name: 'Coral House' }),
    field: (label, ...values) => main.getByLabel(t(label, ...values), exact),
    press: (name) => main.getByRole('button', { name: t(name), ...exact }).click(),
    follow: (name) => main.getByRole('link', { name, ...exact }).first().click(),
    unfold: (name) => main.locator('summary').getByText(t(name), exact).click(),
    sees: (text, ...values) => main.getByText(t(text, ...values)).first().waitFor(),
    faultAt: (name) => main.locator(`[aria-invalid][name="${name}"]`).waitFor(),
  };
  for (const part of [hotels, changes, partners, taxes, rates, promotions, usersAndAudit, others, health]) await part(scene);
}

async function hotels({ page, main, press, unfold, sees, check, api, demo, lang, t, assert }) {
  const path = `/v1/hotels/${demo.pending.id}`;
  const status = async () => (await api.get('admin', path)).status;
  await check(page, 'overview');
  await main.getByRole('link', { name: demo.pending.name[lang] }).click();
  await sees('May this hotel go on sale?');
  await check(page, 'hotel');

  // What has changed since the page was opened is not approved unseen.
  const { name, description, province, lat, lon } = demo.pending;
  await api.put('admin', path, { name, description, province, lat, lon, stars: 5 });
  await press('Approve the hotel');
  await sees('That did not work');
  assert.equal(await status(), 'pending');
  await press('Approve the hotel');
  await sees('The hotel is approved and on sale.');
  assert.equal(await status(), 'live');

  await unfold('Take it off sale');
  await press('Suspend the hotel');
  await sees('This hotel is off sale');
  await page.goto('/admin/hotels?status=suspended&q=SINO house');
  assert.deepEqual(await main.locator('tbody th a').allInnerTexts(), [name[lang]]);
  await check(page, 'hotels');
  await main.locator('tbody th a').click();
  await press('Put it on sale');
  await sees('The hotel is approved and on sale.');
  assert.equal(await status(), 'live');
  await page.goto('/admin');
  assert.equal(await main.getByRole('link', { name: t('Review') }).count(), 0);
}

async function changes({ page, main, field, press, unfold, sees, faultAt, check, api, owner, hotel, assert }) {
  const path = `/v1/hotels/${hotel.id}`;
  const propose = (en) => api.put(owner, path, { name: { th: 'Coral House', en }, province: 'TH-83', lat: 7.88, lon: 98.39, stars: 3 });
  await propose('BEST HOTEL!!!');
  await page.goto('/admin');
  await main.getByRole('link', { name: 'Coral House' }).click();
  await unfold('Return it to the partner instead');
  assert.deepEqual(await main.locator('.compared dd').allInnerTexts(), ['Coral House', 'BEST HOTEL!!!']);
  await check(page, 'change');
  await field('What the partner should correct').fill(' ');
  await press('Return the change');
  await faultAt('/reason');
  await field('What the partner should correct').fill('No advertising');
  await press('Return the change');
  await sees('The change is returned to the partner, with your reason.');
  assert.equal((await api.get(owner, path)).change.reason, 'No advertising');

  await propose('Coral Inn');
  await page.reload();
  await propose('Coral Bay House');
  await press('Approve the change');
  await sees('This change was replaced or decided after you opened the page. Look again.');
  assert.equal((await api.get(owner, path)).name.en, 'Coral House');
  await press('Approve the change');
  await sees('The change is approved.');
  assert.equal((await api.get(owner, path)).name.en, 'Coral Bay House');
}

async function partners({ page, main, field, press, follow, unfold, sees, check, api, owner, hotel, assert }) {
  const applicant = await api.newPartner({ name: 'Pai Cabins', approved: false });
  await page.goto('/admin');
  await main.getByRole('link', { name: 'Pai Cabins' }).click();
  await main.getByText(applicant.email).waitFor();
  await press('Approve the partner');
  await sees('The partner is approved.');
  assert.equal((await api.get(applicant, '/v1/partner')).status, 'approved');

  const status = async () => (await api.get(owner, `/v1/hotels/${hotel.id}`)).status;
  await page.goto('/admin/partners');
  await check(page, 'partners');
  await field('Name').fill('lanta');
  await press('Search');
  await page.waitForURL(/q=lanta/);
  await follow('Lanta <i>Stays</i>');
  await unfold('Take all its hotels off sale');
  await press('Suspend the partner');
  await sees('This partner is suspended');
  assert.equal(await status(), 'suspended');
  await check(page, 'partner');
  await press('Reinstate the partner');
  await sees('The partner is approved.');
  assert.equal(await status(), 'live');
}

async function taxes({ page, main, field, press, faultAt, check, api, assert }) {
  const read = (province) => api.get('admin', `/v1/admin/taxes/${province}`);
  const country = await read('country');
  await page.goto('/admin/taxes');
  await field('Province').selectOption('TH-50');
  await press('Show');
  await page.waitForURL(/TH-50/);
  await field('Provincial fee (%)').fill('3.01');
  await press('Save the rates');
  await faultAt('/fee_bp');
  await field('Provincial fee (%)').fill('1.25');
  await press('Save the rates');
  await main.getByRole('cell', { name: '1.25%' }).waitFor();
  await check(page, 'taxes');
  const { fee_bp: fee, vat_bp: vat, vat_covers: covers } = await read('TH-50');
  assert.deepEqual([fee, vat, covers, (await read('country')).fee_bp], [125, country.vat_bp, country.vat_covers, country.fee_bp]);
}

async function rates({ page, main, field, press, unfold, faultAt, check, api, day, assert }) {
  const read = async () => (await api.get('admin', '/v1/admin/fx')).rates.map((it) => `${it.currency} ${it.rate}`);
  const upload = async (text) => {
    await field('CSV file').setInputFiles({ name: 'eurofxref.csv', mimeType: 'text/csv', buffer: Buffer.from(text) });
    await press('Load the file');
  };
  await page.goto('/admin/fx');
  await upload('PK zipped');
  await faultAt('file');
  await upload(`Date, USD, THB, JPY, \n${day(-1)}, 1.1172, 37.683, 170.5, \n`);
  await main.getByRole('status').waitFor();
  assert.deepEqual(await read(), ['JPY 170.5', 'THB 37.683', 'USD 1.1172']);

  // The fault is at its row, although rows before it are empty.
  await unfold('Enter rates by hand');
  await main.getByLabel('JPY').fill('');
  await field('New currency {0}', 2).fill('lak');
  await field('Rate of currency {0}', 2).fill('24,238');
  await press('Save the rates');
  await faultAt('/new/1/rate');
  await check(page, 'fx');
  await field('Rate of currency {0}', 2).fill('24238');
  await press('Save the rates');
  await main.getByRole('status').waitFor();
  assert.deepEqual(await read(), ['LAK 24238', 'THB 37.683', 'USD 1.1172']);
}

async function promotions({ page, main, field, press, follow, sees, faultAt, check, open, api, owner, hotel, t, assert }) {
  const read = () => api.send(owner, 'GET', '/v1/promo-codes/RAIN');
  await page.goto('/admin/promotions');
  await follow('Lanta <i>Stays</i>');
  await follow(t('New promotion'));
  await field('Promotion code').fill('rain');
  await field('Percentage or amount').fill('120');
  await field('Maximum uses').fill('5');
  await main.getByLabel('Coral').check();
  await press('Create the promotion');
  await faultAt('/discount');
  await check(page, 'promotion');
  await field('Percentage or amount').fill('12.5');
  await press('Create the promotion');
  await sees('The promotion {0} is created.', 'RAIN');
  const { body: made } = await read();
  assert.deepEqual([made.discount, made.hotel_ids, made.uses_max], [{ percent_bp: 1250 }, [hotel.id], 5]);
  await api.book('guest', hotel, { promo_code: 'RAIN' });
  await page.reload();
  await sees('{0} of {1}', 1, 5);
  await check(page, 'promotions');

  // The partner has the same pages, here without scripts.
  const own = await open(owner, { js: false });
  await own.goto('/partner/promotions');
  assert.equal(await own.locator('.tabs [aria-current]').getAttribute('href'), '/partner/promotions');
  await own.getByRole('link', { name: 'RAIN' }).click();
  await own.getByLabel(t('An amount for each room and stay')).check();
  await own.getByLabel(t('Percentage or amount')).fill('300.50');
  await own.getByRole('button', { name: t('Save the promotion') }).click();
  await own.getByText(t('The promotion {0} is saved.', 'RAIN')).waitFor();
  await check(own, 'own-promotions');
  const { body: changed } = await read();
  assert.deepEqual([changed.discount, changed.hotel_ids, changed.uses_max], [{ fixed: 30_050 }, [hotel.id], 5]);
  await own.getByRole('link', { name: 'RAIN' }).click();
  await own.getByText(t('End this promotion')).click();
  await own.getByRole('button', { name: t('Remove the promotion') }).click();
  await own.getByText(t('The promotion {0} is removed.', 'RAIN')).waitFor();
  assert.equal((await read()).status, 404);
  await own.close();
}

async function usersAndAudit({ page, main, field, press, sees, faultAt, check, owner, demo, day, t, assert }) {
  await page.goto('/admin/users?email=nobody');
  await faultAt('email');
  await field('Whole e-mail address').fill(owner.email.toUpperCase());
  await press('Search');
  await main.getByRole('rowheader', { name: owner.email }).waitFor();
  assert.equal(await main.locator('tbody tr').count(), 1);
  await check(page, 'users');

  await page.goto('/admin/audit?q=Atlantis+zzz');
  await faultAt('q');
  await field('Hotel, partner, e-mail or id').fill('coral bay');
  await field('Type of change').selectOption('hotel.changed');
  await field('Last day').fill(day(0));
  await press('Search');
  const newest = main.locator('.trail li').first();
  const cells = (name) => newest.getByRole('row', { name }).getByRole('cell').allInnerTexts();
  await newest.getByRole('link', { name: demo.admin.email }).waitFor();
  await newest.locator('summary').first().click();
  assert.deepEqual(await cells(`${t('Name')} · ${t('English')}`), ['Coral House', 'Coral Bay House']);
  await newest.getByText(t('Technical details')).click();
  await newest.getByText(/^(PUT|POST) \/v1\//).waitFor();
  await check(page, 'audit');
  await field('First day').fill(day(2));
  await field('Last day').fill('');
  await press('Search');
  await sees('No change matches. Try fewer filters.');
  assert.equal(await main.getByRole('link', { name: t('Remove this filter') }).count(), 1);

  // No common kind of change shows a field's code, minor units, milliseconds or an ISO date.
  for (const type of ['hotel.added', 'room_type.added', 'rate_plan.added', 'inventory.changed', 'hold.created', 'payment.changed', 'booking.confirmed']) {
    await page.goto(`/admin/audit?hotel=${demo.hotel.id}&type=${type}`);
    await newest.locator('summary').first().click();
    for (const label of await newest.getByRole('rowheader').allInnerTexts()) assert.doesNotMatch(label, /(^|· )[a-z]/, type);
    for (const value of await newest.getByRole('cell').allInnerTexts()) assert.doesNotMatch(value, /^(\d{4}|true$|false$|\[)/, type);
  }
  assert.match((await cells(`${t('Payment')} · ${t('Amount')}`))[1], /^(THB\s|฿)[\d,]+\.\d\d$/);
  await check(page, 'audit-booking');
}

// A partner has a valid form token of its own, and still gets nothing of the console or of another partner.
async function others({ open, api, demo, owner, hotel, assert }) {
  await api.post(owner, '/v1/promo-codes', { code: 'SECRET', discount: { percent_bp: 100 } });
  const page = await open('partner', { js: false });
  const theirs = `/admin/promotions/${owner.partner_id}`;
  const pages = ['', '/hotels', `/hotels/${demo.hotel.id}`, '/partners', '/users', '/promotions', '/taxes', '/fx', '/audit', '/health'];
  for (const path of [...pages.map((it) => `/admin${it}`), theirs]) assert.equal((await page.request.get(path)).status(), 403, path);
  await page.goto(`/partner/promotions?partner_id=${owner.partner_id}`);
  assert.doesNotMatch(await page.content(), /SECRET/);
  const form = { _token: await page.locator('[name=_token]').first().inputValue(), version: '1' };
  const post = async (path) => (await page.request.post(path, { form })).status();
  const actions = [`hotels/${hotel.id}/suspend`, `partners/${owner.partner_id}/suspend`, 'taxes', 'fx', 'health/retry'];
  for (const path of [...actions.map((it) => `/admin/${it}`), `${theirs}/codes/SECRET/remove`]) assert.equal(await post(path), 403, path);
  assert.equal(await post('/partner/promotions/codes/SECRET/remove'), 404);
  assert.equal((await api.get(owner, '/v1/promo-codes/SECRET')).status, 'active');
  await page.close();
}

async function health({ page, main, press, sees, check, api, owner, hotel, node, until, t, assert }) {
  // The page's clock is the test's, so no poll is waited for.
  await page.clock.install();
  await page.goto('/admin/health');
  await sees('No mail has been given up.');
  const poll = () => page.clock.fastForward(5_000);

  unknown.add('gone@example.com');
  await api.put(owner, `/v1/hotels/${hotel.id}/payment-settings`, { promptpay: '+66812345678' });
  const guest = { name: 'Nok Example', email: 'gone@example.com' };
  const booking = await api.book('guest', hotel, { guest, payment: { method: 'promptpay' } });
  await api.post(owner, `/v1/bookings/${booking.id}/payment/confirm`);
  await api.delete(owner, `/v1/bookings/${booking.id}`);
  const dead = async () => (await api.get('admin', '/v1/admin/dead-letters')).items;
  await until('the mail about the cancellation is given up', async () => (await dead()).some((it) => it.recipient));
  await poll();
  await main.getByRole('rowheader', { name: guest.email }).first().waitFor();
  await main.getByRole('row', { name: booking.reference }).getByText('3,000.00').waitFor();
  await check(page, 'health');
  unknown.clear();
  await press('Send them again');
  await main.getByRole('status').waitFor();
  assert.deepEqual(await dead(), []);

  // Paused, it asks for nothing. Afterwards, it says that the node is gone.
  await page.waitForLoadState('load');
  await press('Pause updates');
  await page.evaluate(() => addEventListener('htmx:beforeSend', () => (window.hasAsked = true)));
  await poll();
  assert.equal(await page.evaluate(() => window.hasAsked), undefined);
  await node.kill();
  await press('Resume updates');
  await poll();
  await main.getByRole('alert').getByText(t('The last update failed, so what you see may be out of date.')).waitFor();
  assert.equal(await page.evaluate(() => window.hasAsked), true);
}
