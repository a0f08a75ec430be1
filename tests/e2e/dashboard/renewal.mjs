// How an open page renews its documents.
import { WAIT_S, checkReached } from '../lib/checks.mjs';

export async function judgeRenewal(scene, watched) {
    const shares = async () => /Shares\s*(\d+)/i.exec(await watched.text('.sea'))[1];
    const asked = [];
    const note = (sent) => asked.push(new URL(sent.url()).pathname.split('/').at(-1));
    await watched.goTo('');
    const before = await shares();
    watched.page.on('request', note);
    await scene.keepMining();
    await watched.checkReached('the overview counts new shares', async () =>
        await shares() !== before);
    // The clock must not skip here: each skip is longer than the interval of the session.
    await checkReached('it requests nothing but changes', WAIT_S, () =>
        asked.slice(-4).join() === 'changes,changes,changes,changes');
    watched.page.off('request', note);
}
