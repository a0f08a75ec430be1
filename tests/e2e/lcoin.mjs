// Mines scrypt blocks on lcoin, a light Litecoin daemon without MWEB and batched calls.
// litecoin.mjs tests Litecoin Core.
import { Lcoin } from './lib/daemons.mjs';
import { Run } from './lib/run.mjs';
import { script } from './lib/checks.mjs';

const BLOCKS = 30;

await script('lcoin', async () => {
    const daemon = await Lcoin.make('lcoin');
    await daemon.start();
    const run = new Run(daemon, {
        algorithm: 'scrypt', hashrate: 5, notedHashrate: 1,
        pool: { 'link-spacing': 1, 'half-life': 60, 'easiest-bits': '203fffff',
                'grains-per-link': 4 },
    });
    await run.begin();
    run.startMiners();
    await run.waitForBlocks(BLOCKS, 40);
    await run.waitForGrains();
    await run.waitForLinks();
    await run.stopMiners();
    await run.judgeLinks();
    await run.judgeBlocks(BLOCKS);
});
