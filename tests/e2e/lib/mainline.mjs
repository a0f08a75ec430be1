// A private mainline DHT of libtorrent (testnet/mainline.py).
import { join } from 'node:path';
import { WAIT_S, waitFor } from './checks.mjs';
import { Process, TOP } from './processes.mjs';

// Returns the value for `rendezvous-node`.
export async function startMainline(name, address = '127.0.0.1') {
    const dht = new Process(name, join(TOP, 'testnet/mainline.py'), ['--address', address]);
    const endpoint = () => /^ready (.+)$/m.exec(dht.log())?.[1];
    await waitFor(`${name} to start`, WAIT_S, () => endpoint() ?? !dht.isRunning());
    if (!dht.isRunning())
        throw new Error(`${name} has ended: ${dht.log()}`);
    return endpoint();
}
