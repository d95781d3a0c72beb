// A hotel's calendar and its files: ranges by pointer, keyboard and form, undo, conflicts, dry runs, and other people.

import { readFile } from 'node:fs/promises';

export default async function ({ open, check, t, phone, api, demo, day, until, assert }) {
  const field = (page, label) => page.getByLabel(label, { exact: true });
  const button = (page, name) => page.getByRole('button', { name: t(name), exact: true });
  const cell = (page, row, night) => page.locator(`#c${row}-${night}`);
  const shown = (page, row, night) => cell(page, row, night).locator('span').innerText();
  const fault = (page, name) => page.locator(`.field:has([name="${name}"]) .error`).innerText();
  const settled = (page) => page.locator('#grid[aria-busy=false]').waitFor();
  const press = async (page, name) => {
    await button(page, name).click();
    await settled(page);
  };
  const range = async (page, first, last) => {
    await field(page, t('First night')).fill(day(first));
    await field(page, t('Last night')).fill(day(last));
  };

  const { hotel } = demo;
  const [room] = hotel.rooms;
  const [plan] = room.plans;
  const base = `/partner/hotels/${hotel.id}`;
  const cells = async (first, last) => (await api.get('partner', `/v1/hotels/${hotel.id}/inventory?from=${day(first)}&to=${day(last)}`)).items;
  const closed = async (first, last) => (await cells(first, last)).filter((it) => it.room_type_id === room.id).map((it) => it.closed);
  const stored = async (first, last, name) => {
    const text = await api.get('partner', `/v1/ari?room_type=${room.id}&from=${day(first)}&to=${day(last)}&daily=true`);
    const lines = text.trim().split('\n').map((line) => JSON.parse(line));
    return lines.filter((line) => line.rate_plan === (name === 'allotment' ? undefined : plan.id)).map((line) => line[name]);
  };
  const write = (night, values) => api.ari('partner', [{ room_type: room.id, rate_plan: plan.id, from: day(night), to: day(night), ...values }]);
  const saturday = [7, 8, 9, 10, 11, 12, 13].find((later) => new Date(day(later)).getUTCDay() === 6);

  // A weekend is closed with the pointer. It shows before the server has answered, and can be undone.
  const page = await open('partner');
  await page.goto(`${base}/calendar`);
  await cell(page, 1, 0).waitFor();
  const [today] = await cells(0, 0);
  assert.equal(await shown(page, 1, 0), String(today.available));
  await field(page, t('First night')).fill(day(saturday + 1));
  if (phone) {
    await cell(page, 0, saturday).tap();
    await cell(page, 0, saturday + 1).tap();
  } else {
    await cell(page, 0, saturday).dragTo(cell(page, 0, saturday + 1));
  }
  assert.equal(await page.locator('[aria-selected=true]').count(), 2);
  await field(page, t('Close sales')).check();
  await page.route(`**${base}/calendar`, async (route) => {
    await cell(page, 1, saturday).getByText(t('Closed')).waitFor();
    await route.continue();
  }, { times: 1 });
  await press(page, 'Save the change');
  assert.deepEqual(await closed(saturday - 1, saturday + 2), [false, true, true, false]);
  assert(await field(page, t('No change')).isChecked());
  await check(page, 'calendar');
  await press(page, 'Undo');
  assert.deepEqual(await closed(saturday, saturday + 1), [false, false]);

  // The keyboard alone sets the price of three nights, and puts three different ones back.
  for (const night of [1, 2, 3]) await write(night, { price: 200_000 + night * 100 });
  await page.reload();
  await cell(page, 0, 0).waitFor();
  await page.getByRole('grid').focus();
  for (const key of ['Home', 'ArrowDown', 'ArrowDown', 'ArrowRight', 'Shift+ArrowRight', 'Shift+ArrowRight']) await page.keyboard.press(key);
  assert.equal(await page.getByRole('grid').getAttribute('aria-activedescendant'), 'c2-3');
  await page.keyboard.type('2345.5\n');
  await settled(page);
  assert.deepEqual([await shown(page, 2, 3), await stored(1, 3, 'price')], ['2,345.50', [234_550, 234_550, 234_550]]);
  await page.keyboard.press('Control+z');
  await page.getByText(t('The change is undone.')).waitFor();
  assert.deepEqual(await stored(1, 3, 'price'), [200_100, 200_200, 200_300]);

  // Somebody else is first: nothing is saved until their value was shown. Undo does not overwrite them either.
  await write(3, { price: 300_000 });
  const price = field(page, t('Price, {0}', 'THB'));
  await price.fill('2500');
  await press(page, 'Save the change');
  assert.deepEqual(await page.locator('.changed span').allInnerTexts(), ['3,000']);
  assert.deepEqual(await stored(1, 3, 'price'), [200_100, 200_200, 300_000]);
  await check(page, 'calendar-conflict');
  await press(page, 'Save the change');
  await write(1, { price: 310_000 });
  await press(page, 'Undo');
  await page.getByText(t('These nights were changed again since, so nothing was undone.')).waitFor();
  assert.deepEqual(await stored(1, 3, 'price'), [310_000, 250_000, 250_000]);

  // Faults show at their fields. Fewer rooms than are sold need consent.
  await price.fill('2,50');
  await press(page, 'Save the change');
  assert.equal(await fault(page, '/price'), t('Enter a number without commas, with at most {0} decimals.', 2));
  await price.fill('');
  await api.book('guest', hotel, { from: 100, nights: 1 });
  await field(page, t('Room type or rate plan')).selectOption({ index: 1 });
  await range(page, 100, 100);
  await field(page, t('Rooms to sell')).fill('0');
  await press(page, 'Save the change');
  assert((await fault(page, 'anyway')).includes(t('{0} room', 1)));
  assert.notDeepEqual(await stored(100, 100, 'allotment'), [0]);
  await field(page, t('Save anyway')).check();
  await press(page, 'Save the change');
  assert.deepEqual([await shown(page, 1, 100), await stored(100, 100, 'allotment')], ['−1', [0]]);

  // Without scripts: a restriction for the whole hotel on Saturdays only, after a conflict, and its undo.
  const plain = await open('partner', { js: false });
  await plain.goto(`${base}/calendar?month=${day(saturday).slice(0, 7)}`);
  await write(saturday, { price: 320_000 });
  await range(plain, saturday, saturday + 7);
  for (const other of ['mon', 'tue', 'wed', 'thu', 'fri', 'sun']) await plain.locator(`[value=${other}]`).uncheck();
  await plain.getByText(t('Length of stay, check-in and check-out')).click();
  await field(plain, t('Shortest stay, arriving that day')).selectOption('3');
  await button(plain, 'Save the change').click();
  await plain.getByRole('alert').waitFor();
  await plain.getByRole('cell', { name: '3,200' }).first().waitFor();
  await button(plain, 'Save the change').click();
  await plain.getByRole('cell', { name: '3,200 3+' }).waitFor();
  assert.deepEqual(await stored(saturday, saturday + 7, 'min_stay_arrival'), [3, ...Array(6).fill(undefined), 3]);
  await check(plain, 'calendar-without-scripts');
  const address = plain.url();
  await plain.goto(address.replace(/_-1$/, '_5'));
  await button(plain, 'Undo').click();
  await plain.getByText(t('This change can no longer be undone.')).waitFor();
  await plain.goto(address);
  await button(plain, 'Undo').click();
  await plain.getByText(t('The change is undone.')).waitFor();
  assert.deepEqual(await stored(saturday, saturday, 'min_stay_arrival'), [undefined]);

  // The downloaded spreadsheet changes nothing. Abandoned checks do not use up the quota of files.
  const upload = async (name, text) => {
    await page.goto(`${base}/import`);
    await field(page, t('Your file')).setInputFiles({ name, mimeType: 'text/csv', buffer: Buffer.from(text) });
    await button(page, 'Check the file').click();
  };
  await upload('prices.xlsx', 'PK\x03\x04');
  await page.getByText(t('The file cannot be imported.')).waitFor();
  await page.goto(`${base}/import`);
  await field(page, t('Last night')).fill(day(10));
  const [template] = await Promise.all([page.waitForEvent('download'), button(page, 'Download the template (.xlsx)').click()]);
  const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Download the spreadsheet').click()]);
  const sheet = await readFile(await download.path(), 'utf8');
  assert.match(sheet, /,3100\.00,THB,/);
  for (const [name, content] of [['calendar.csv', sheet], ['calendar.txt', sheet], ['rates.xlsx', await readFile(await template.path())]]) {
    await upload(name, content);
    await page.getByText(t('This file would change nothing.')).waitFor();
  }

  // A file with an error is shown value by value, and imported without another upload.
  const rows = ['room_type,rate_plan,from,to,allotment', `${room.id},,${day(101)},${day(220)},77`, `${room.id},,${day(5)},${day(5)},many`];
  await upload('rooms.csv', rows.join('\r\n'));
  await page.getByText(t('Changes {0} to {1} of {2}', 1, 100, 120)).waitFor();
  assert.deepEqual((await page.locator('#errors td').allInnerTexts()).slice(0, 2), ['3', 'E (allotment)']);
  await page.getByRole('link', { name: t('More changes') }).click();
  await page.getByText(t('Changes {0} to {1} of {2}', 101, 120, 120)).waitFor();
  assert.deepEqual(await page.locator('[aria-labelledby=changes] td strong').allInnerTexts(), Array(20).fill('77'));
  await check(page, 'import-check');
  assert.notDeepEqual(await stored(220, 220, 'allotment'), [77]);
  const checked = new URL(page.url());
  await button(page, 'Import the rows without errors').click();
  await page.getByText(t('The file is imported, without the rows that have errors.')).waitFor();
  await until('the import', async () => (await stored(220, 220, 'allotment'))[0] === 77);
  const [report] = await Promise.all([page.waitForEvent('download'), page.getByRole('link', { name: t('Download the report') }).click()]);
  assert.match(await readFile(await report.path(), 'utf8'), /^rejected,3,5,/m);
  await page.getByRole('link', { name: t('Undo the import') }).click();
  await button(page, 'Undo the import').waitFor();
  await check(page, 'import-undo');
  await button(page, 'Undo the import').click();
  await page.getByText(t('Values that were put back: {0}.', 120)).waitFor();
  await page.goto(`${base}/calendar/history`);
  await check(page, 'history');
  await page.goto(`${base}/import`);
  assert.equal(await page.locator('tbody tr').count(), 6);
  await check(page, 'import');

  // The page assumes no order of day and month. It asks, and needs no second upload.
  const ambiguous = Array.from({ length: 31 }, (_, at) => day(40 + at)).find((date) => /-(0[1-9]|1[0-2])$/.test(date) && date.slice(5, 7) !== date.slice(8));
  const dayFirst = ambiguous.split('-').reverse().join('/');
  await upload('dates.csv', `${rows[0]}\n${room.id},,${dayFirst},${dayFirst},76`);
  await page.getByText(t('The file cannot be imported.')).waitFor();
  await check(page, 'import-question');
  await field(page, t('In your file, 01/04/2027 means')).selectOption('dmy');
  await button(page, 'Check the file again').click();
  await page.getByText(t('Changes {0} to {1} of {2}', 1, 1, 1)).waitFor();
  await page.getByText(t('Correct how the file is read')).click();
  await check(page, 'import-corrected');

  // Another organisation and a guest see and change nothing; an admin only reads the calendar.
  const paths = ['/calendar', '/calendar/nights', '/import', '/import/spreadsheet'].map((path) => base + path);
  for (const [who, status, posted] of [[await api.newPartner(), 404, 404], ['guest', 403, 403], ['admin', 200, 403]]) {
    const other = await open(who);
    const ask = (path, form) => other.evaluate(async ([path, form]) => (await fetch(path, form && { method: 'POST', body: new URLSearchParams(form) })).status, [path, form]);
    for (const path of [...paths, checked.pathname, `${checked.pathname}/report`]) assert.equal(await ask(path), status, path);
    const _token = await other.locator('[name=_token]').first().inputValue();
    const change = { _token, seen: '0 0 0', rows: 'h', '/from': day(saturday), '/to': day(saturday), '/days': 'sat', '/closed': '1' };
    assert.equal(await ask(`${base}/calendar`, change), posted);
    if (who !== 'admin') assert.equal(await ask(`${base}/import`, { _token, file: checked.searchParams.get('file') }), posted);
  }
  assert.deepEqual(await closed(saturday, saturday), [false]);
}
