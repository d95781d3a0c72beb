// The parts together: a hotel adds a photo, and somebody new finds it, registers, books, moves the stay and cancels.

/** 64 × 48 pixels of one colour. Browsers decode AVIF, but cannot make it. */
const AVIF =
  'AAAAIGZ0eXBhdmlmAAAAAGF2aWZtaWYxbWlhZk1BMUIAAADrbWV0YQAAAAAAAAAhaGRscgAAAAAAAAAAcGljdAAAAAAAAAAAAAAAAAAAAAAOcG' +
  'l0bQAAAAAAAQAAAB5pbG9jAAAAAEQAAAEAAQAAAAEAAAETAAAAMAAAAChpaW5mAAAAAAABAAAAGmluZmUCAAAAAAEAAGF2MDFDb2xvcgAAAABq' +
  'aXBycAAAAEtpcGNvAAAAFGlzcGUAAAAAAAAAQAAAADAAAAAQcGl4aQAAAAADCAgIAAAADGF2MUOBAAwAAAAAE2NvbHJuY2x4AAEADQAGgAAAAB' +
  'dpcG1hAAAAAAAAAAEAAQQBAoMEAAAAOG1kYXQSAAoJGBV/vaICGg0IMiEUx4eGZQIIIJ5QAAAAwhFo1pUh+jjJL21QTmVPvi+bsXw=';

export default async function (given) {
  const { t } = given;
  const tools = {
    ...given,
    field: (page, label, ...values) => page.locator('main').getByLabel(t(label, ...values), { exact: true }),
    press: (page, name) => page.locator('main').getByRole('button', { name: t(name), exact: true }).first().click(),
    follow: (page, name) => page.locator('main').getByRole('link', { name: t(name), exact: true }).first().click(),
    sees: (page, text) => page.locator('main').getByText(t(text)).first().waitFor(),
  };
  await photo(tools);
  await newcomer(tools);
}

async function photo({ open, api, demo, field, press, follow, sees, check, t, assert }) {
  const page = await open('partner');
  await page.goto(`/partner/hotels/${demo.hotel.id}/photos`);
  const upload = async (buffer) => {
    await field(page, 'File of the photo').setInputFiles({ name: 'pool.jpg', mimeType: 'image/jpeg', buffer });
    await press(page, 'Upload the photo');
  };
  await field(page, 'What it shows, in English').fill('The pool');
  await upload(Buffer.from('This is a text.'));
  await page.locator('[aria-invalid][name=file]').waitFor();
  const jpeg = await page.evaluate(() => {
    const canvas = Object.assign(document.createElement('canvas'), { width: 1200, height: 800 });
    Object.assign(canvas.getContext('2d'), { fillStyle: 'teal' }).fillRect(0, 0, 1200, 800);
    return canvas.toDataURL('image/jpeg').split(',')[1];
  });
  await upload(Buffer.from(jpeg, 'base64'));
  await sees(page, 'The photo is added.');
  await check(page, 'photos');
  const tile = page.locator('.tiles li', { hasText: 'The pool' });
  await tile.getByRole('button', { name: t('Put first') }).click();
  await sees(page, 'The photo is moved.');
  const cover = async () => (await api.get(null, `/v1/hotels/${demo.hotel.id}`)).photos[0].alt.en;
  assert.equal(await cover(), 'The pool');
  await follow(page, 'Edit or delete');
  await page.getByText(t('Delete this photo')).click();
  await check(page, 'photo');
  await press(page, 'Remove for good');
  await sees(page, 'The photo is deleted.');
  assert.notEqual(await cover(), 'The pool');

  // Only the script converts AVIF. Without it, the file is named and the one after it is added.
  const files = Object.entries({ 'garden.jpg': AVIF, 'lobby.jpg': jpeg })
    .map(([name, content]) => ({ name, mimeType: 'image/jpeg', buffer: Buffer.from(content, 'base64') }));
  await field(page, 'File of the photo').setInputFiles(files);
  await press(page, 'Upload the photo');
  await page.getByText(t('{0} photos are added.', 2)).waitFor();
  const plain = await open('partner', { js: false });
  await plain.goto(`/partner/hotels/${demo.hotel.id}/photos`);
  await field(plain, 'File of the photo').setInputFiles(files);
  await press(plain, 'Upload the photo');
  await plain.locator('#summary').getByText(t('Photos added: {0}. The other files were refused.', 1)).waitFor();
  assert.match(await plain.locator('#summary').innerText(), /garden\.jpg: .*HEIC/);
}

async function newcomer({ open, api, demo, day, lang, field, press, follow, sees, t, assert }) {
  const page = await open(null);
  await page.goto('/');
  await field(page, 'Check-in').fill(day(30));
  await field(page, 'Adults').fill('4');
  await field(page, 'Children').fill('2');
  await field(page, 'Age of child {0}', 1).fill('5');
  await field(page, 'Age of child {0}', 2).fill('8');
  await field(page, 'Destination').fill(lang === 'th' ? 'ภูเก็ต' : 'Phuket');
  await page.getByRole('listbox').getByRole('option').first().click();
  await press(page, 'Search');
  await page.waitForURL(/\/search/);
  const search = page.url();
  await page.getByRole('link', { name: demo.hotel.name[lang] }).click();
  await page.waitForURL(/\/hotels\//);
  await press(page, 'Reserve');

  await field(page, 'Full name').fill('Malee Sukjai');
  await field(page, 'E-mail address').fill('malee@example.com');
  await page.locator('#booking button.primary').click();
  await sees(page, 'Thank you! Your booking is confirmed');
  const path = `/v1${new URL(page.url()).pathname}`;
  const stored = () => api.get('admin', path);
  const party = (await stored()).lines.flatMap((it) => Array(it.quantity).fill([...Array(it.adults).fill('adult'), ...it.children_ages]));
  assert.deepEqual(party.flat().sort(), [5, 8, 'adult', 'adult', 'adult', 'adult']);

  await follow(page, 'Change booking');
  await follow(page, 'A day later');
  await press(page, 'Confirm the change');
  await sees(page, 'Your booking is changed.');
  await follow(page, 'Cancel booking');
  await press(page, 'Yes, cancel it');
  await sees(page, 'Your booking is cancelled.');
  const { status, check_in } = await stored();
  assert.deepEqual([status, check_in], ['cancelled', day(31)]);

  // Only saving a search needs an account.
  await page.goto('/register');
  await field(page, 'Name').fill('Malee Sukjai');
  await field(page, 'E-mail address').fill('malee@example.com');
  await field(page, 'Password').fill('a long password');
  await Promise.all([page.waitForEvent('load'), press(page, 'Create an account')]);
  await page.goto(search);
  await page.getByText(t('Save this search')).click();
  await field(page, 'Name of the search').fill('Next time');
  await Promise.all([page.waitForEvent('load'), press(page, 'Save')]);
  await page.goto('/saved-searches');
  await page.getByText('Next time').first().waitFor();
}
