// The dashboard in a real browser, as the operator of a node sees it.
import { judgeFactor } from './dashboard/factor.mjs';
import { judgeGroups } from './dashboard/groups.mjs';
import { judgeLoss } from './dashboard/loss.mjs';
import { judgeFarm } from './dashboard/owner.mjs';
import { judgeClosed, judgeSettings } from './dashboard/settings.mjs';
import { withBrowser } from './lib/browser.mjs';
import { script } from './lib/checks.mjs';
import { USUAL_DAY_S, setClock } from './lib/clock.mjs';
import { Scene } from './lib/devchain_scene.mjs';

const OPERATING = [
    { 'settings': judgeSettings },
    { 'two-factor authentication': judgeFactor },
    { 'a farm': judgeFarm, 'losses': judgeLoss, 'a node that is not public': judgeClosed },
];

async function operate(browser) {
    const scene = await Scene.begin('operated');
    scene.ana = await scene.connect('ana', 'p2wpkh');
    scene.ben = await scene.connect('ben', 'p2tr');
    await scene.mine([scene.ana, scene.ben], 2);
    await judgeGroups(browser, scene, OPERATING);
}

setClock(USUAL_DAY_S);
await script('dashboard_admin', () => withBrowser(operate));
