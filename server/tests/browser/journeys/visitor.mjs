// A guest without an account books two room types, and gets back to the booking in another browser.

import { stepsOn } from '../harness/steps.mjs';

export const inBothViews = true;
export const env = {
  HOLDFAST_MAIL_FROM: 'stay@example.com',
  HOLDFAST_PAGES_CONTACT_EMAIL: 'help@example.com',
  HOLDFAST_PAGES_TERMS_URL: 'https://example.com/terms',
  HOLDFAST_PAGES_PRIVACY_URL: 'https://example.com/privacy',
};

export default async function ({ open, check, t, api, demo, node, day, assert }) {
  const { hotel } = demo;
  const email = 'malee@example.com';
  const guest = stepsOn(await open(null), t);
  const { page } = guest;
  await page.goto(`/hotels/${hotel.id}?check_in=${day(30)}&check_out=${day(32)}`);
  await guest.sees(hotel.address.th, hotel.phone, t('House rules'));
  for (const href of ['mailto:help@example.com', env.HOLDFAST_PAGES_TERMS_URL, env.HOLDFAST_PAGES_PRIVACY_URL]) {
    await page.locator(`footer a[href="${href}"]`).waitFor();
  }
  await guest.unfold('Book different rooms together');
  for (const at of [0, 1]) {
    const plan = guest.field(`/lines/${at}/rate_plan_id`);
    if (!(await plan.count())) await guest.unfold('Add room {0}', at + 1);
    await plan.selectOption(hotel.rooms[at].plans[0].id);
  }
  await check(page, 'combine');
  await guest.press('Show the total');
  await check(page, 'total');
  await guest.press('Reserve and continue');

  const extras = { '/room_guests/1': 'Dao Mee', '/booker_name': 'Lek Booker', '/arrival_time': '21:30' };
  const typed = { '/guest/name': 'Malee Sukjai', '/guest/email': email, ...extras };
  await guest.fill(typed);
  const hold = page.url();
  await page.goto('/');
  await page.goto(hold);
  for (const [name, value] of Object.entries(typed)) assert.equal(await guest.field(name).inputValue(), value);
  await check(page, 'payment');
  await guest.submit('#booking');
  await guest.sees(t('Thank you! Your booking is confirmed'), hotel.address.th, ...Object.values(extras));
  await check(page, 'confirmation');
  const stored = () => api.get('admin', `/v1${new URL(page.url()).pathname}`);
  const { reference, lines } = await stored();
  assert.equal(new Set(lines.map((line) => line.room_type_id)).size, 2);
  await node.mailed(email, new RegExp(reference));
  assert(node.mails(email).some(({ text }) => text.includes(hotel.address.th) && text.includes(hotel.phone)));

  const later = stepsOn(await open(null), t);
  await later.page.goto('/');
  await later.follow('Find my booking');
  await later.fill({ '/reference': reference, '/email': email });
  await check(later.page, 'lookup');
  await later.press('Mail me the link');
  await later.fill({ token: await node.mailed(email, /hf[a-z]_\w+/) });
  await check(later.page, 'code');
  await later.press('Open the booking');
  await later.follow('Change booking');
  await later.follow('A day later');
  await later.press('Confirm the change');
  await later.sees(t('Your booking is changed.'));
  assert.equal((await stored()).check_in, day(31));
}
