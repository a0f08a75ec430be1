// The port for customers with a real TLS library, and its fee in a real browser.
import { WatchedPage, withBrowser } from './lib/browser.mjs';
import { checkEqual, script } from './lib/checks.mjs';
import { fillConnect } from './lib/connect.mjs';
import { addressOf } from './lib/addresses.mjs';
import { Scene } from './lib/devchain_scene.mjs';
import { freePort } from './lib/processes.mjs';

await script('hosting', () => withBrowser(async (browser) => {
    const port = await freePort();
    const scene = await Scene.begin('hosting', {
        'stratum-listen-customers': `127.0.0.1:${port}`, 'stratum-fee': 2,
        'stratum-fee-address': addressOf('devchain', 'p2wpkh', 'operator').address });
    const address = scene.address('p2wpkh');
    const watched = await WatchedPage.open(browser, scene.url);
    await fillConnect(watched, { address, host: 'reef.example' });
    await watched.checkText('a visitor gets the port for customers', '#connect .settings',
                            (text) => text.includes(String(port)));
    await watched.checkText('the form shows the fee', '#connect .after',
                            (text) => /fee of 2\s%/.test(text));
    await fillConnect(watched, { whose: 'own' });
    await watched.checkText('the operator gets the own port', '#connect .settings',
                            (text) => text.includes(String(scene.node.port)));

    const rig = await scene.connect('rig', 'p2wpkh', { port, tls: { rejectUnauthorized: false } });
    await rig.grain();
    const { miners: [miner] } = await scene.node.ask('miners');
    checkEqual('a customer with TLS is a guest that pays',
               [miner.is_guest, miner.fee_percent].join(), 'true,2');
    await watched.page.goto(`${scene.url}#/miner/${address}`);
    await watched.checkText('its page shows the fee', 'main',
                            (text) => /fee (of )?2\s%/.test(text));
    watched.judgeQuiet('hosting');
    await watched.close();

    await (await scene.connect('own', 'p2tr')).grain();
    const visitor = await WatchedPage.open(browser, scene.url);
    await visitor.checkReached('a new visitor is not taken for the operator', () =>
        visitor.page.evaluate(async (base) => {
            const { onlyAddress } = await import(new URL('widgets/parts.js', base));
            const addresses = await (await fetch('api/v1/addresses?miners=own')).json();
            return addresses.total === 1 && onlyAddress({ addresses }) === null;
        }, scene.url));
    await visitor.checkText('the overview counts only the operator’s share', '#summary',
                            (text) => /without guests.*Shares\s+1\s/is.test(text));
    await visitor.close();
}));
