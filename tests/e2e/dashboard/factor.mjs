// Two-factor authentication in the browser: creates a secret, turns it on with a code, signs in
// with a new code each time, and turns it off.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { shoalWithInput, totpCode } from '../lib/api_client.mjs';
import { WatchedPage } from '../lib/browser.mjs';
import { check, checkEqual } from '../lib/checks.mjs';
import { folder } from '../lib/processes.mjs';

const PASSWORD = 'a long enough password';
const STEP_S = 30;

function seconds() {
    return Date.now() / 1000;
}

// As authenticator apps show it.
function spaced(code) {
    return `${code.slice(0, 3)} ${code.slice(3)}`;
}

async function press(watched, name) {
    await watched.page.locator('#session').getByRole('button', { name, exact: true }).click();
}

async function signIn(watched, code = '') {
    await watched.goTo('settings');
    await watched.page.locator('#session [name="name"]').fill('ada');
    await watched.page.locator('#session [name="password"]').fill(PASSWORD);
    await watched.page.locator('#session [name="code"]').fill(code);
    await press(watched, 'Sign in');
}

async function openAccount(watched) {
    await watched.waitForText('#session', 'Signed in as');
    await watched.page.click('#session summary');
}

async function signOut(watched) {
    await press(watched, 'Sign out');
    await watched.page.locator('#session [name="name"]').waitFor();
}

async function judgeRefused(watched, what, code) {
    await signIn(watched, code);
    await watched.waitForText('#session', 'is wrong');
    check(`${what} does not open a session`, true);
    await watched.page.reload();
}

// Returns the secret and the code that turned it on.
async function enrol(watched) {
    const { page } = watched;
    check('“Turn off” is absent while it is off',
          await page.getByRole('button', { name: 'Turn off' }).count() === 0);
    await press(watched, 'Create a secret');
    const picture = join(folder('pictures'), 'factor.png');
    await page.locator('#factor .qr-code').screenshot({ path: picture });
    const [secret] = /[A-Z2-7]{32}/.exec(await watched.text('#factor'));
    const uri = `otpauth://totp/shoal:ada?secret=${secret}&issuer=shoal`;
    const scanned = execFileSync('zbarimg', ['--quiet', '--raw', '--nodbus', picture]);
    checkEqual('the QR code has the secret for an app', scanned.toString().trim(), uri);
    checkEqual('and so has the link', await page.getAttribute('#factor a', 'href'), uri);
    const code = page.locator('#session [name="code"]');
    await code.fill('000000');
    await press(watched, 'Turn on');
    await watched.waitForText('#session', 'not the current code');
    const first = totpCode(secret, seconds());
    await code.fill(spaced(first));
    await press(watched, 'Turn on');
    await watched.waitForText('#session', 'Turned on');
    check('a secret comes in force with a code of it, and with no other', true);
    return { secret, first };
}

// Returns a used code.
async function turnOn(watched) {
    await signIn(watched);
    await openAccount(watched);
    const { secret, first } = await enrol(watched);
    await signOut(watched);
    await judgeRefused(watched, 'the password alone', '');
    await judgeRefused(watched, 'a wrong code', '000000');
    await judgeRefused(watched, 'the code that put it in force', first);
    const next = totpCode(secret, seconds() + STEP_S);
    await signIn(watched, spaced(next));
    await openAccount(watched);
    check('a new code does', true);
    return next;
}

async function judgeRemoval(watched) {
    await press(watched, 'Turn off');
    await watched.page.locator('#factor .outcome[data-tone="bad"]').waitFor();
    check('a session alone does not turn it off', true);
    await watched.page.locator('#factor [name="password"]').fill(PASSWORD);
    await press(watched, 'Turn off');
    await watched.waitForText('#session', 'Turned off.');
    await signOut(watched);
    await signIn(watched);
    await openAccount(watched);
    check('once it is removed the password is enough', true);
}

export async function judgeFactor({ node, url }, watched, browser) {
    const made = shoalWithInput(`${PASSWORD}\n`, 'account', 'add', 'ada', '--role', 'admin',
                                '--data', node.data);
    check('an account is made', made.code === 0, made.error);
    const code = await turnOn(watched);
    const other = await WatchedPage.open(browser, url);
    await judgeRefused(other, 'the same code once more', code);
    await other.close();
    await judgeRemoval(watched);
    watched.judgeQuiet('wrong codes', /status of 40[013]/);
}
