// Homes meet although both routers answer a stray SYN with a reset, as OpenWrt does. The SYNs of
// the two nodes must then cross in flight.
import { check, say, script, skip, sleep } from '../lib/checks.mjs';
import { MEET_S, Pair, startInternet } from '../lib/pairs.mjs';
import { enterInternet } from '../lib/routers.mjs';

const PAIRS = 20;
const MET_MIN = 19;
const OFFSET_STEP_MS = 2050; // each pair has another offset between the timers of its nodes
const RESETTING = { router: { stray: 'reset' } };

const reason = await enterInternet(import.meta.filename);

async function tryPair(i, dht) {
    const pair = new Pair(`pair${i}`, dht);
    await pair.add(RESETTING);
    await sleep(i * OFFSET_STEP_MS);
    await pair.add(RESETTING);
    return pair.secondsToMeet();
}

await script('resets', async () => {
    if (reason !== '')
        return skip('routers that reset', reason);
    const dht = await startInternet();
    const meetings = Array.from({ length: PAIRS }, (_, i) => tryPair(i, dht));
    const times = (await Promise.all(meetings)).filter((seconds) => seconds !== null);
    say(`${times.length} pairs meet, after ${times.sort((a, b) => a - b).join(', ')} s`);
    check(`at least ${MET_MIN} of ${PAIRS} pairs meet within ${MEET_S} s`, times.length >= MET_MIN);
});
