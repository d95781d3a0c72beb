// An admin answers a call, locks a user, returns a hotel, and moderates what a live hotel adds.

import assert from 'node:assert/strict';

import { stepsOn } from '../harness/steps.mjs';

export const inBothViews = true;
export const env = { HOLDFAST_MAIL_FROM: 'stay@example.com', HOLDFAST_MODERATION_HOLD_BACK: 'true' };

const both = (text) => ({ en: text, th: text });
const BEDS = { max_adults: 2, max_children: 0, max_occupancy: 2 };

export default async function (given) {
  const { api, open, t } = given;
  const account = await api.newPartner();
  const hotel = await api.post(account, '/v1/hotels', { name: both('Baan Talay'), province: 'TH-83', lat: 7.88, lon: 98.39, stars: 3 });
  const scene = { ...given, account, hotel, admin: stepsOn(await open('admin'), t), owner: stepsOn(await open(account), t) };
  for (const part of [call, returnHotel, additions]) await part(scene);
}

async function call({ admin, api, demo, check }) {
  const { page } = admin;
  const user = await api.register();
  const { email, password } = user;
  const booking = await api.book(user, demo.hotel, { guest: { name: 'Malee Sukjai', email, phone: '+66812345678' } });
  await page.goto('/admin/bookings');
  for (const q of [booking.reference, email, '081 234 5678']) {
    await admin.fill({ q });
    await admin.press('Search');
    await admin.sees('Malee Sukjai');
  }
  await check(page, 'found');
  await page.getByRole('link', { name: booking.reference }).click();
  await page.locator('#history li').first().waitFor();
  await admin.follow('Change details or requests');
  await admin.fill({ '/requests': 'A cot, please' });
  await check(page, 'details');
  await admin.press('Save the details');
  await admin.sees('A cot, please');
  await admin.follow('Every change, in the audit trail');
  await check(page, 'history');
  for (const step of ['lock', 'unlock']) {
    await page.goto(`/admin/users?email=${email}`);
    await check(page, step);
    await admin.submit(`form[action*="/${step}"]`);
    const { status } = await api.send(null, 'POST', '/v1/auth/token', { email, password });
    assert.equal(status < 300, step === 'unlock');
  }
}

async function returnHotel({ admin, owner, account, hotel, api, node, check, day, until }) {
  const room = await api.post(account, `/v1/hotels/${hotel.id}/room-types`, { name: both('Twin'), ...BEDS });
  const plan = await api.post(account, `/v1/room-types/${room.id}/rate-plans`, { name: both('Standard'), tax_inclusive: true });
  const nights = { room_type: room.id, from: day(0), to: day(60) };
  await api.ari(account, [{ ...nights, allotment: 3 }, { ...nights, rate_plan: plan.id, price: 150_000 }]);
  await api.post(account, `/v1/hotels/${hotel.id}/submit`);
  await admin.page.goto(`/admin/hotels/${hotel.id}`);
  await admin.unfold('Return it to the partner instead');
  await admin.fill({ '/reason': 'The pin is in the sea' });
  await check(admin.page, 'return');
  await admin.press('Return the hotel');
  await node.mailed(account.email, /The pin is in the sea/);
  await owner.page.goto(`/partner/hotels/${hotel.id}`);
  await owner.sees('The pin is in the sea');
  await check(owner.page, 'returned');
  await owner.press('Submit for approval');
  const mailed = node.mails(account.email).length;
  await admin.page.goto(`/admin/hotels/${hotel.id}`);
  await admin.press('Approve the hotel');
  await until('the approval is mailed', () => node.mails(account.email).length > mailed);
}

async function additions({ admin, owner, account, hotel, api, check, t }) {
  const room = await api.post(account, `/v1/hotels/${hotel.id}/room-types`, { name: both('Royal Suite'), ...BEDS });
  await owner.page.goto(`/partner/hotels/${hotel.id}/photos`);
  const buffer = await owner.page.screenshot({ type: 'jpeg' });
  await owner.page.getByLabel(t('File of the photo')).setInputFiles({ name: 'pool.jpg', mimeType: 'image/jpeg', buffer });
  await owner.press('Upload the photo');
  const shown = async () => (await api.get(null, `/v1/hotels/${hotel.id}`)).photos?.length ?? 0;
  assert.equal(await shown(), 0);
  await admin.page.goto('/admin/additions');
  await check(admin.page, 'queue');
  await admin.submit(`article:has(img):has([href$="${hotel.id}"]) > form`);
  assert.equal(await shown(), 1);
  await admin.page.locator(`[id="${room.id}"] summary`).click();
  await admin.fill({ '/reason': 'It is no suite' });
  await admin.submit(`[id="${room.id}"] details`);
  await owner.page.goto(`/partner/hotels/${hotel.id}/rooms`);
  await owner.sees('It is no suite');
  await check(owner.page, 'taken-down');
}
