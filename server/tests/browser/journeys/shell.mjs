// What all pages share: accounts, faults at fields, languages, unknown addresses, the keyboard, and no scripts.

const PASSWORD = 'mango and sticky rice';

export default async function ({ open, check, t, lang, api, assert }) {
  const field = (page, label) => page.locator('main').getByLabel(t(label), { exact: true });
  const button = (page, name) => page.getByRole('button', { name: t(name), exact: true });
  const link = (page, name) => page.getByRole('link', { name: t(name), exact: true });
  const focused = (page) => page.evaluate(() => document.activeElement.name || document.activeElement.id || document.activeElement.className);
  const sessions = async (token) => (await api.get(token, '/v1/me/sessions')).items.length;

  // Registering: a fault shows at its field, and what was typed stays, except the password.
  const page = await open(null);
  await page.goto('/login?next=/register');
  await check(page, 'sign-in');
  await link(page, 'Create an account').click();
  await field(page, 'Name').fill('Nok <b>Example</b>');
  await field(page, 'E-mail address').fill('nok@example.com');
  await field(page, 'Password').fill('short');
  await button(page, 'Create an account').click();
  const summary = page.getByRole('alert');
  await summary.getByText(t('Please check what you entered')).waitFor();
  await check(page, 'register-fault');
  assert.equal(await focused(page), 'summary');
  assert.equal(await field(page, 'Name').inputValue(), 'Nok <b>Example</b>');
  assert.equal(await field(page, 'Password').inputValue(), '');
  assert.equal(await page.locator('[aria-invalid]').getAttribute('name'), '/password');
  const fault = await page.locator('.field .error').innerText();
  assert.equal(/[ก-๛]/.test(fault), lang === 'th', fault);
  await summary.getByRole('link').click();
  assert.equal(await focused(page), '/password');
  await page.keyboard.type(PASSWORD);
  await page.keyboard.press('Enter');
  await page.getByText(t('Welcome! Your account is ready.')).waitFor();
  const { access_token: token, user } = await api.post(null, '/v1/auth/token', { email: 'nok@example.com', password: PASSWORD });
  assert.deepEqual([user.name, user.language, await sessions(token)], ['Nok <b>Example</b>', lang, 2]);
  assert.equal(await page.evaluate(() => document.cookie), '');

  // The message shows once. An unknown address is a page like any other.
  assert.equal((await page.goto('/no/such/page')).status(), 404);
  await page.getByText(t('There is no page at this address.')).waitFor();
  assert.equal(await page.getByRole('status').count(), 0);
  await check(page, 'not-found');

  // Signing out ends the session, and the back button does not bring its pages back.
  await page.goto('/login');
  await button(page, 'Sign out').click();
  await page.getByText(t('You have signed out.')).waitFor();
  assert.equal(await sessions(token), 1);
  await page.goBack();
  await link(page, 'Sign in').waitFor();

  // The language is switched on the same page, and is remembered.
  const other = lang === 'th' ? 'en' : 'th';
  await page.goto('/login?next=/register');
  await page.locator(`header a[hreflang=${other}]`).click();
  await page.locator(`html[lang=${other}]`).waitFor();
  assert.equal(await page.locator('[name=next]').inputValue(), '/register');
  await page.goto('/register');
  assert.equal(await page.locator('html').getAttribute('lang'), other);

  // The keyboard alone signs in, past the navigation, and its focus can be seen.
  await page.goto(`/login?next=/register&lang=${lang}`);
  await page.keyboard.press('Tab');
  assert.equal(await focused(page), 'skip');
  const skip = await link(page, 'Skip to content').boundingBox();
  assert(skip.x >= 0 && skip.y >= 0 && skip.height >= 24, JSON.stringify(skip));
  await page.keyboard.press('Enter');
  await page.keyboard.press('Tab');
  assert.equal(await focused(page), '/email');
  assert.notEqual(await page.evaluate(() => getComputedStyle(document.activeElement).outlineStyle), 'none');
  await page.keyboard.type('nok@example.com');
  await page.keyboard.press('Tab');
  await page.keyboard.type(PASSWORD);
  await page.keyboard.press('Enter');
  await button(page, 'Sign out').waitFor();
  assert.equal(new URL(page.url()).pathname, '/register');

  // Without scripts: a wrong password, the right one, and signing out.
  const plain = await open(null, { js: false });
  await plain.goto('/login');
  await field(plain, 'E-mail address').fill('nok@example.com');
  await field(plain, 'Password').fill('green papaya salad');
  await button(plain, 'Sign in').click();
  await plain.getByRole('alert').getByText(t('That did not work')).waitFor();
  await check(plain, 'wrong-password');
  await field(plain, 'Password').fill(PASSWORD);
  await button(plain, 'Sign in').click();
  await button(plain, 'Sign out').click();
  await plain.getByText(t('You have signed out.')).waitFor();
  assert.equal(await sessions(token), 2);

  // The demo's accounts are verified, and each begins where its work is.
  for (const [who, start] of [['guest', '/'], ['partner', '/partner'], ['admin', '/admin']]) {
    const { role, email_verified: isVerified } = await api.get(who, '/v1/me');
    assert.deepEqual([role, isVerified], [who, true]);
    const { pathname } = new URL((await open(who)).url());
    assert(pathname === start || pathname.startsWith(`${start}/`), pathname);
  }
}
