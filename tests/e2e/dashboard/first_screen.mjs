// Without scrolling, the overview answers: Is it working? What will I earn, and when? Was I paid?
import { check, checkEqual, part } from '../lib/checks.mjs';
import { asOwner, OWNERS } from '../lib/owners.mjs';

const SCREENS = [[{ width: 1280, height: 800 }, 'light'], [{ width: 360, height: 740 }, 'dark']];
const ALWAYS = [/Working|Warning/, /\d [TG]H\/s/];
const ANSWERS = {
    cash: [/0\.05217 BCH .*13 months/, /Not paid yet/],
    paid: [/You were paid/, /0\.05217 BCH .*13 months/, /Paid this month 0\.05217 BCH/],
    farm: [/Next payment .*LTC.*DOGE.*\d hours/, /Per day .*LTC.*DOGE/, /Paid this month .*DOGE/],
    newcomer: [/Install Bitcoin Cash Node/, /Alone 65 years .*3\.130 BCH/,
               /60\.0 TH\/s 13 months .*0\.05217 BCH/, /Not paid yet/],
    alone: [/You are first/, /Alone 19 100 years .*3\.140 BTC/, /397 years/, /Not paid yet/],
};

/** The texts of the parts that are on the screen as a whole. */
function readScreen({ page }) {
    return page.$$eval('#verdict, #news, .checklist li, .figure', (all) => all
        .filter((one) => one.checkVisibility() &&
                         one.getBoundingClientRect().bottom + scrollY <= innerHeight)
        .map((one) => one.innerText.replace(/\s+/g, ' ')));
}

async function judgeAnswers(watched, name) {
    await watched.goTo('');
    for (const [size, colorScheme] of SCREENS) {
        const what = `${name}, ${size.width} pixels`;
        await watched.page.emulateMedia({ colorScheme, reducedMotion: 'reduce' });
        await watched.resize(size.width, size.height);
        const texts = await readScreen(watched);
        const missing = [...ALWAYS, ...ANSWERS[name]].filter((answer) =>
            !texts.some((text) => answer.test(text)));
        check(`${what}: the answers are on the first screen`, missing.length === 0,
              `${missing.join(' ')} in ${texts.join(' | ')}`);
        await watched.judgeLayout(what);
        await watched.judgeAccess(what);
    }
}

async function judgeAllSteps({ page }) {
    const steps = page.locator('.checklist li:visible');
    checkEqual('a phone shows only the present step', await steps.count(), 1);
    await page.click('#all-steps');
    checkEqual('a tap shows all steps', await steps.count(), 5);
}

export async function judgeLosses(watched) {
    const facts = { useful_part: 0.985, shares: { accepted: 1000 } };
    const change = (document) => {
        if (document.document === 'status')
            document.efficiency.useful_part = facts.useful_part;
        for (const row of document.workers ?? [])
            (row.worker ?? row).shares = facts.shares;
    };
    const top = async (selector) => (await watched.page.locator(selector).boundingBox()).y;
    const isForward = async () => await top('#efficiency-fold') < await top('#workers');
    await watched.whileChanged(change, async () => {
        await watched.goTo('');
        check('with usual losses, the useful work stays at the end', !await isForward());
        checkEqual('no worker has a line for rejects',
                   await watched.page.locator('.worker-rejected').count(), 0);
        Object.assign(facts,
                      { useful_part: 0.9, shares: { accepted: 900, stale: 60, invalid: 40 } });
        await watched.checkReached('with more, it comes forward', isForward);
        for (const name of ['', 'miners']) {
            await watched.goTo(name);
            await watched.checkText(`“${name}”: a worker’s row has its rejects`, '#workers',
                                    (text) => /100 rejected \(10\.0/.test(text));
        }
    });
}

/** @param {string[]} owners their names in OWNERS */
export async function judgeFirstScreen(scene, watched, owners) {
    for (const name of owners) {
        await watched.whileChanged(asOwner(OWNERS[name], scene.address('p2wpkh')), async () => {
            await part(name, () => judgeAnswers(watched, name));
            if (name === 'newcomer')
                await part('the checklist', () => judgeAllSteps(watched));
        });
    }
}
