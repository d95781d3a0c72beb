// Nothing takes effect that its author has not seen, and nothing that they have chosen is dropped.

export default async function (given) {
  const { t, api, open } = given;
  const owner = await api.newPartner();
  const hotel = await api.newHotel(owner, { name: 'Baan Suan', roomTypes: 2 });
  const main = (page) => page.locator('main');
  const scene = {
    ...given,
    owner,
    hotel,
    home: `/partner/hotels/${hotel.id}`,
    portal: await open(owner),
    field: (page, label, ...values) => main(page).getByLabel(t(label, ...values), { exact: true }),
    named: (page, name) => main(page).locator(`[name="${name}"]`).first(),
    press: (page, name) => main(page).getByRole('button', { name: t(name), exact: true }).first().click(),
    sees: (page, text, ...values) => main(page).getByText(t(text, ...values)).first().waitFor(),
  };
  for (const part of [searches, changes, listing, promotion, prices, file, photos]) await part(scene);
}

async function searches({ open, api, hotel, owner, day, lang, field, press, sees, t, assert }) {
  const page = await open(null);
  const query = () => Object.fromEntries(new URL(page.url()).searchParams);
  await page.goto('/');
  await field(page, 'Children').fill('1');
  await field(page, 'Age of child {0}', 1).fill('6');
  await page.locator('.popular a').first().click();
  await page.waitForURL(/children_ages=6/);

  // The area of a map does not outlast the choice of another place.
  await page.goto('/search?destination=prv_83&bbox=98,7,99,8');
  const form = page.locator('.fold > summary').first();
  if (await form.isVisible()) await form.click();
  await field(page, 'Destination').fill(lang === 'th' ? 'กรุงเทพ' : 'Bangkok');
  await page.getByRole('listbox').getByRole('option').first().click();
  await Promise.all([page.waitForEvent('load'), press(page, 'Search')]);
  assert.deepEqual([query().destination === 'prv_83', query().bbox], [false, undefined]);

  await page.goto('/search?destination=prv_83&currency=CHF&max_price=100');
  await sees(page, 'There is no exchange rate to {0} for some of these prices. Price filters do not apply to them, and they come last.', 'CHF');

  // A code whose budget covers only the cheaper room still sells that one.
  const [, dear] = hotel.rooms;
  await api.ari(owner, [{ room_type: dear.id, rate_plan: dear.plans[0].id, from: day(70), to: day(70), price: 900_000 }]);
  await api.post(owner, '/v1/promo-codes', { code: 'SMALL', discount: { percent_bp: 1000 }, money_max: { amount: 20_000, currency: 'THB' } });
  await page.goto(`/hotels/${hotel.id}?check_in=${day(70)}&check_out=${day(71)}&promo_code=SMALL`);
  assert.equal(await page.getByRole('button', { name: t('Reserve'), exact: true }).count(), 1);
}

async function changes({ open, api, hotel, day, field, named, press, sees, check, t, assert }) {
  const page = await open('guest');
  const hold = await api.hold('guest', hotel, { from: 50 });
  await page.goto(`/holds/${hold.id}`);
  await page.goto('/bookings');
  await check(page, 'reminder');
  await page.getByRole('link', { name: t('Finish the booking') }).click();
  await page.locator('#booking button.primary').click();
  await sees(page, 'Thank you! Your booking is confirmed');
  assert.equal(await page.getByRole('link', { name: t('Finish the booking') }).count(), 0);
  const path = new URL(page.url()).pathname;
  const [made] = (await api.get('admin', `/v1/admin/audit?booking=${path.split('/')[2]}&type=booking.confirmed`)).items;
  assert.equal(made.door, 'post_bookings');

  const preview = `${path}/change?/check_in=${day(50)}&/check_out=${day(51)}`;
  await page.goto(preview);
  await field(page, 'Check-out').fill(day(54));
  assert(await page.locator('#preview button').isDisabled());
  // As if a deadline had passed since the preview.
  await page.goto(preview);
  await named(page, 'expected_fee').evaluate((fee) => { fee.value = 1; });
  await press(page, 'Confirm the change');
  await sees(page, 'The fee has changed. Check it, and confirm again.');
  assert.equal((await api.get('guest', `/v1${path}`)).check_out, day(52));
}

async function listing({ open, api, portal, owner, hotel, home, named, press, sees, assert }) {
  const stored = () => api.get(owner, `/v1/hotels/${hotel.id}`);
  await portal.goto(`${home}/listing`);
  await named(portal, '/name/en').fill('Best Hotel Ever');
  await press(portal, 'Save');
  await sees(portal, 'Your change is sent to the marketplace for approval.');
  const admin = await open('admin');
  await admin.goto(`${home}/listing`);
  await named(admin, '/description/en').fill('In a garden.');
  await press(admin, 'Save');
  await sees(admin, 'Saved.');
  const { name, description } = await stored();
  assert.deepEqual([name.en, description.en], ['Baan Suan', 'In a garden.']);
  await portal.reload();
  await press(portal, 'Withdraw the change');
  await sees(portal, 'Your change is withdrawn.');
  assert(!(await stored()).change);
  assert.deepEqual((await api.get('admin', '/v1/admin/changes')).items, []);
}

// Somebody caps the uses while the form is open, and the form is first refused for a typo.
async function promotion({ api, portal, owner, named, sees, assert }) {
  const body = { code: 'RAIN', discount: { percent_bp: 1000 } };
  await api.post(owner, '/v1/promo-codes', body);
  await portal.goto('/partner/promotions/codes/RAIN');
  await api.put(owner, '/v1/promo-codes/RAIN', { ...body, uses_max: 5 });
  const save = async (discount) => {
    await named(portal, '/discount').fill(discount);
    await Promise.all([portal.waitForEvent('load'), named(portal, '/discount').press('Enter')]);
  };
  await save('500');
  await save('15');
  await sees(portal, 'Somebody changed this after you opened the page. Nothing was saved. See what it is now, and make your change again.');
  await save('15');
  const { discount, uses_max } = await api.get(owner, '/v1/promo-codes/RAIN');
  assert.deepEqual([discount, uses_max], [{ percent_bp: 1500 }, 5]);
}

async function prices({ open, api, owner, hotel, home, day, field, named, press, assert }) {
  const [room] = hotel.rooms;
  const night = { room_type: room.id, rate_plan: room.plans[0].id, from: day(1), to: day(1) };
  await api.ari(owner, [{ ...night, occupancy_prices: [{ adults: 2, price: 170_000 }] }]);
  const page = await open(owner, { js: false });
  const fill = async (later, price) => {
    await page.goto(`${home}/calendar?month=${day(later).slice(0, 7)}`);
    await field(page, 'Room type or rate plan').selectOption({ index: 2 });
    for (const name of ['/from', '/to']) await named(page, name).fill(day(later));
    await named(page, '/price').fill(price);
  };
  const warning = async (later, price) => {
    await fill(later, price);
    await press(page, 'Save the change');
    return page.locator('#warning .error').innerText();
  };
  assert.match(await warning(2, '15'), /1,500\.00.*15\.00/);
  await field(page, 'Save anyway').check();
  await named(page, '/price').fill('16');
  await press(page, 'Save the change');
  await page.locator('#warning .error', { hasText: '16.00' }).waitFor();
  assert.match(await warning(1, '1600'), /API/);

  // A rate plan takes a price as the grid writes it, and rooms for its room type.
  await fill(4, '1,700');
  await named(page, '/allotment').fill('9');
  await press(page, 'Save the change');
  await page.locator('.notice.good').waitFor();
  const lines = await api.get(owner, `/v1/ari?room_type=${room.id}&from=${day(4)}&to=${day(4)}`);
  assert.match(lines, /"allotment":9\b[^]*"price":170000\b/);

  // Of several forms that were filled in over the same values, one is saved.
  await fill(3, '1600');
  const form = await page.locator('#range').evaluate((it) => Object.fromEntries(new FormData(it)));
  const tokens = [];
  while (tokens.length < 4) tokens.push((await (await page.request.get('/profile')).text()).match(/name="_token" value="(\w+)"/)[1]);
  const weekday = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'][new Date(day(3)).getUTCDay()];
  const sent = tokens.map((_token, at) => page.request.post(`${home}/calendar`, { form: { ...form, _token, '/days': weekday, '/price': 1600 + at } }));
  assert.deepEqual((await Promise.all(sent)).map((it) => it.status()).sort(), [200, 422, 422, 422]);
}

async function file({ api, portal, owner, hotel, home, day, field, press, sees, check, until, t, assert }) {
  const [room] = hotel.rooms;
  const stored = async (later) => (await api.get(owner, `/v1/hotels/${hotel.id}/inventory?from=${day(later)}&to=${day(later)}`)).items.find((it) => it.room_type_id === room.id);
  await api.book('guest', hotel, { from: 80, nights: 1 });
  const rows = ['room_type,from,to,allotment,closed', `${room.id},${day(80)},${day(80)},0,`, `${room.id},${day(81)},${day(81)},,false`];
  await portal.goto(`${home}/import`);
  await portal.getByText(t('What the columns mean')).click();
  await check(portal, 'columns');
  await field(portal, 'Your file').setInputFiles({ name: 'rooms.csv', mimeType: 'text/csv', buffer: Buffer.from(rows.join('\n')) });
  await press(portal, 'Check the file');
  await sees(portal, 'Overbooked: {0} promised', t('{0} room', 1));
  await sees(portal, 'Changes {0} to {1} of {2}', 1, 1, 1);
  await api.ari(owner, [{ room_type: room.id, from: day(81), to: day(81), closed: true }]);
  await press(portal, 'Import the file');
  await sees(portal, 'Changes {0} to {1} of {2}', 1, 2, 2);
  await check(portal, 'checked-again');
  assert.equal((await stored(81)).closed, true);
  // A change that the file does not touch is no obstacle.
  await api.ari(owner, [{ room_type: room.id, from: day(90), to: day(90), closed: true }]);
  await press(portal, 'Import the file');
  await until('the import', async () => !(await stored(81)).closed);
  await portal.locator('#running').waitFor({ state: 'detached' });
}

// One form, as the back button brings it, and one name for different files.
async function photos({ portal, hotel, home, sees, assert }) {
  await portal.goto(`${home}/photos`);
  await portal.locator('form[enctype]').evaluate(async (form, room) => {
    for (const colour of ['teal', 'navy', 'navy']) {
      const canvas = new OffscreenCanvas(400, 300);
      Object.assign(canvas.getContext('2d'), { fillStyle: colour }).fillRect(0, 0, 400, 300);
      const body = new FormData(form);
      body.set('/room_type_id', room);
      body.set('file', await canvas.convertToBlob({ type: 'image/jpeg' }), 'image.jpg');
      await fetch(form.action, { method: 'post', body });
    }
  }, hotel.rooms[0].id);
  await portal.goto(`/hotels/${hotel.id}`);
  await sees(portal, 'More photos of this room');
  assert.equal(await portal.locator('.room img').count(), 2);
}
