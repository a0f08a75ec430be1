// The page of the first start, as an owner uses it. lib/connect.mjs continues from there.
import { join } from 'node:path';
import { WAIT_S, check, waitFor } from './checks.mjs';
import { freePort } from './processes.mjs';

export const PHONE = { viewport: { width: 360, height: 740 } };
export const ADMIN_PASSWORD = 'a long enough password';
export const SETUP_CODE = 'SETUPCODE';
// Of both pools of a new Bitaxe.
export const FACTORY_USER = 'bc1qnp980s5fpp8l94p5cvttmtdqy8rvrq74qly2yrfmzkdsntqzlc5qkc4rkq.bitaxe';

/** @param {() => string} log returns the node's log so far */
export function codeInLog(log) {
    return waitFor('the code in the log', WAIT_S, () => / code=(\S+)/.exec(log())?.[1]);
}

/** Starts a Node of shoal.mjs whose flags are incomplete, and waits for its page. */
export async function launchSetup(node) {
    Object.assign(node.flags, { setup: 1, 'setup-code': SETUP_CODE,
                                'http-listen': `127.0.0.1:${await freePort()}` });
    node.launch();
    await node.logged({ code: 'setup-code' });
}

/** Sends the last request of that page, with this card of the pool, and any other cards. */
export function finishByRequest(node, pool, others = {}) {
    const account = { account: 'admin', account_password: ADMIN_PASSWORD };
    return fetch(`http://${node.flags['http-listen']}/setup/finish`, {
        method: 'POST', body: JSON.stringify({ cards: { pool, account, ...others } }),
        headers: { authorization: `Bearer ${SETUP_CODE}`, 'content-type': 'application/json' } });
}

/** Answers the first screen, with the account "admin". */
export async function enterCode({ page }, code) {
    await page.fill('#code', code);
    await page.fill('#new-password', ADMIN_PASSWORD);
    await page.click('#code-form .button');
    await page.locator('#answers').waitFor();
}

/** Goes to the second screen, "pool", or the third, "work", from either. */
export async function toScreen({ page }, screen) {
    if (await page.getAttribute('#main', 'data-screen') !== screen)
        await page.click(screen === 'work' ? '#next' : '#back');
    await page.locator(`#main[data-screen="${screen}"]`).waitFor();
}

/** @param {string} choice "pool NAME", "invitation", "new" or "file"
 *  @param {string} [device] such as "antminer-l"; a pool is offered only if it suits the device */
export async function choosePool(watched, choice, device) {
    const { page } = watched;
    await toScreen(watched, 'pool');
    if (device !== undefined)
        await page.selectOption('#device', device);
    const option = page.locator(`#kind [value="${choice}"]`);
    if (await option.count() === 0)
        await page.check('#more');
    await option.check();
}

/** Answers "Where do you mine today?". */
export async function enterOldPool(watched, { url, port = '', user, password = '' }) {
    const { page } = watched;
    await toScreen(watched, 'work');
    await page.check('#has_pool [value="1"]');
    await page.fill('#urls', url);
    await page.fill('#upstream-port', String(port));
    await page.fill('#upstream-user', user);
    await page.fill('#upstream-password', password);
}

/** Enters a coin daemon instead of one that the page has found. */
export async function enterDaemon(watched, { url, user = '', password = '' }) {
    const { page } = watched;
    await toScreen(watched, 'work');
    await page.check('#found [value=""]');
    await page.fill('#url', url);
    await page.fill('#user', user);
    await page.fill('#password', password);
}

/** Presses "Start the node". An owner who has entered no pool mines nowhere yet. */
export async function finish(watched) {
    const { page } = watched;
    await toScreen(watched, 'work');
    if (await page.isVisible('#urls') && await page.inputValue('#urls') === '')
        await page.check('#has_pool [value="0"]');
    await page.click('#finish');
}

/** The same, and waits until miners can connect. */
export async function startNode(watched) {
    await finish(watched);
    await watched.waitForText('#steps', 'Miners can connect');
}

export async function judgeHeight({ page }, what) {
    const height = await page.locator('html').evaluate((all) => all.scrollHeight);
    check(`${what}: ${height} px are two heights of a phone at most`,
          height <= 2 * PHONE.viewport.height);
}

/** Checks access and width. With E2E_SHOTS, a folder, it saves a screenshot there. */
export async function judgeLook(watched, what, schemes = ['light']) {
    for (const colorScheme of schemes) {
        await watched.page.emulateMedia({ colorScheme });
        await watched.judgeAccess(`${what}, ${colorScheme}`);
        if (process.env.E2E_SHOTS !== undefined)
            await watched.page.screenshot({
                path: join(process.env.E2E_SHOTS, `${what}-${colorScheme}.png`), fullPage: true });
    }
    const wide = await watched.tooWide();
    check(`${what}: nothing sticks out`, wide.length === 0, wide.join(' '));
}
