// What the dashboard tells an owner about money, in a real browser.
import { judgeEstimates } from './dashboard/estimates.mjs';
import { judgeFigures } from './dashboard/figures.mjs';
import { judgeFirstScreen, judgeLosses } from './dashboard/first_screen.mjs';
import { judgeWaits } from './dashboard/waits.mjs';
import { WatchedPage, withBrowser } from './lib/browser.mjs';
import { part, script } from './lib/checks.mjs';
import { USUAL_DAY_S, setClock } from './lib/clock.mjs';
import { MergedScene, Scene } from './lib/devchain_scene.mjs';

const BLOCKS = 9; // the last ones pay a window

async function judgeOneCoin(browser) {
    const scene = await Scene.begin('one');
    scene.ana = await scene.connect('ana', 'p2wpkh');
    await scene.mine([scene.ana, await scene.connect('ben', 'p2tr')], BLOCKS);
    const watched = await WatchedPage.open(browser, scene.url);
    await part('estimates', () => judgeEstimates(scene, watched));
    await judgeWaits(scene, watched);
    await part('lost work', () => judgeLosses(watched));
    await judgeFirstScreen(scene, watched, ['cash', 'paid', 'alone', 'newcomer']);
    watched.judgeQuiet('one coin');
    await watched.close();
}

async function judgeTwoCoins(browser) {
    const scene = await MergedScene.begin('two', { rendezvous: 0 });
    scene.ana = await scene.connect('ana', 'p2wpkh', scene.auxAddress('ana'));
    await scene.ana.link();
    const watched = await WatchedPage.open(browser, scene.url);
    await judgeFirstScreen(scene, watched, ['farm']);
    watched.judgeQuiet('two coins');
    await judgeFigures(scene, watched);
    await watched.close();
}

setClock(USUAL_DAY_S); // the overview shows the payments of this month
await script('earnings', () => withBrowser(async (browser) => {
    await part('one coin', () => judgeOneCoin(browser));
    await part('two coins', () => judgeTwoCoins(browser));
}));
