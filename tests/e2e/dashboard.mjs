// The dashboard in a real browser, as visitors and the owner of a miner see it. Miners find shares
// only when a part in dashboard/ asks for them.
import { judgeGroups } from './dashboard/groups.mjs';
import { judgeLists } from './dashboard/lists.mjs';
import { judgeLooks } from './dashboard/looks.mjs';
import { judgeOverview } from './dashboard/overview.mjs';
import { judgeNewPool, judgeOwner } from './dashboard/owner.mjs';
import { judgePayments } from './dashboard/payments.mjs';
import { judgeRenewal } from './dashboard/renewal.mjs';
import { judgeUpdates } from './dashboard/updates.mjs';
import { judgeBeginning, judgeVisitor } from './dashboard/visitor.mjs';
import { withBrowser } from './lib/browser.mjs';
import { script } from './lib/checks.mjs';
import { USUAL_DAY_S, setClock } from './lib/clock.mjs';
import { Scene } from './lib/devchain_scene.mjs';

const VISITING = [
    { 'a new pool': judgeNewPool, 'the first blocks': judgeBeginning, 'long lists': judgeLists,
      'the overview': judgeOverview, 'an owner': judgeOwner, 'payments': judgePayments,
      'a visitor': judgeVisitor, 'looks': judgeLooks, 'renewal': judgeRenewal,
      'updates': judgeUpdates },
];

class PageScene extends Scene {
    /** A worker counts as silent after five minutes without a share. On a slow machine, the parts
     *  between two shares can take that long. */
    async keepMining() {
        for (const rig of [this.ana, this.ben, this.cho].filter(Boolean))
            await rig.grain();
    }
}

async function visit(browser) {
    const scene = await PageScene.begin('visited');
    scene.ana = await scene.connect('ana', 'p2wpkh');
    await judgeGroups(browser, scene, VISITING);
}

setClock(USUAL_DAY_S); // statements begin with the month, and tax files with the year
await script('dashboard', () => withBrowser(visit));
