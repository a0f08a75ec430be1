import { WatchedPage } from '../lib/browser.mjs';
import { part } from '../lib/checks.mjs';

/** Each part continues with the state that the earlier ones have left. A new page is expensive, so
 *  the parts of a group share one. */
export async function judgeGroups(browser, scene, groups) {
    for (const group of groups) {
        const watched = await WatchedPage.open(browser, scene.url);
        for (const [name, judge] of Object.entries(group)) {
            await part(name, () => judge(scene, watched, browser));
            watched.judgeQuiet(name);
        }
        watched.judgeHosts(scene);
        await watched.close();
    }
}
