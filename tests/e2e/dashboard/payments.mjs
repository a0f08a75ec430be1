// The Payments tab finds its address, and promises nothing for work that another pool gets.
import { readFileSync } from 'node:fs';
import { check, checkEqual, part } from '../lib/checks.mjs';

/** The node seems to have only this address, or none. */
function withOnly(address) {
    return (document) => {
        if (document.document !== 'addresses')
            return;
        const addresses = address === null ? [] : [{ ...document.addresses[0], address }];
        Object.assign(document, { addresses, total: addresses.length, next: null });
    };
}

async function judgeSeveral(address, watched) {
    const { page } = watched;
    await watched.goTo('payments');
    check('several addresses: the tab lists the payments of all', await page.isVisible('#sums'));
    await page.locator(`#addresses a[href$="${address}"]`).click();
    await watched.waitForText('#expected', 'Next payment');
    checkEqual('the next payment has one label',
               (await watched.text('main')).match(/Next pay/g).length, 1);
    await watched.unfold('addresses');
    await page.fill('#lookup', '.rig');
    await page.keyboard.press('Enter');
    await watched.checkText('a name without an address gets an answer', '.lookup .outcome',
                            (text) => text === 'Enter a payout address.');
    await page.fill('#lookup', `${address}.rig`);
    await page.keyboard.press('Enter');
    await page.locator('.lookup .outcome:empty').waitFor({ state: 'attached' });
    checkEqual('an address that is looked up does not become the own one',
               await page.evaluate(() => localStorage.getItem('address')), null);
}

async function judgeOnly(address, watched) {
    const { page } = watched;
    await watched.goTo('payments');
    await watched.unfold('payments-file');
    const [file] = await Promise.all([page.waitForEvent('download'),
                                      page.click('#payments-file button')]);
    check('the only address gets its tax file without being entered',
          readFileSync(await file.path(), 'utf8').includes(address));
    await page.locator('#payments').getByRole('link', { name: 'Next' }).click();
    await watched.waitForText('#payments', 'Page 2');
    check('its next payout stays above older payments', await page.isVisible('#expected'));
}

async function judgeNone(watched) {
    await watched.goTo('payments');
    await watched.checkText('without an address, the tab leads to connecting', '#addresses',
                            (text) => text.includes('Connect a miner'));
}

function judgeFallBack(address, watched) {
    const change = (document) => {
        withOnly(address)(document);
        if (document.document === 'payments')
            document.sums = [];
        if (document.document !== 'address')
            return;
        Object.assign(document, { state: 'fall_back', credit_part: 0,
                                  window: { weight: '0', part: 0 }, paid: [],
                                  pending: { credited: '0', loose: '0', loose_count: 0 } });
        Object.assign(document.earnings, { hashrate: 0, sats_per_day: 0, payment: null,
                                           split_hashrate: 1e12 });
    };
    return watched.whileChanged(change, async () => {
        for (const name of ['', 'payments', `miner/${address}`]) {
            await watched.goTo(name);
            await watched.checkText(`“${name}” says that the fall-back pool pays`, 'main', (text) =>
                text.includes('gets all your work') &&
                !/first payment takes|mining here|need hours/.test(text));
        }
    });
}

function judgeOrphaned(address, watched) {
    const change = (document) => {
        if (document.document === 'payments')
            document.orphaned = [{ ...document.payments[0], is_aux: false, place: 'orphaned' }];
    };
    return watched.whileChanged(change, async () => {
        await watched.goTo(`payments/${address}`);
        await watched.checkText('an orphaned payment is listed apart', '#orphaned tbody',
                                (text) => text.includes('orphaned'));
    });
}

async function judgeTabs(watched) {
    for (const width of [320, 360, 1280]) {
        await watched.resize(width);
        checkEqual(`${width} pixels: the tabs are in one row`, await watched.page
            .locator('#pages a')
            .evaluateAll((all) => new Set(all.map((a) => a.offsetTop)).size), 1);
    }
}

export async function judgePayments(scene, watched) {
    const address = scene.address('p2wpkh');
    await scene.keepMining();
    await part('the tabs', () => judgeTabs(watched));
    await part('several addresses', () => judgeSeveral(address, watched));
    await part('one address', () =>
        watched.whileChanged(withOnly(address), () => judgeOnly(address, watched)));
    await part('no address', () => watched.whileChanged(withOnly(null), () => judgeNone(watched)));
    await part('an orphaned payment', () => judgeOrphaned(address, watched));
    await part('a fall-back pool', () => judgeFallBack(address, watched));
}
