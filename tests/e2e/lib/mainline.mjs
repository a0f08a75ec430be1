// A private mainline DHT of libtorrent (testnet/mainline.py).
import { join } from 'node:path';
import { WAIT_S, waitFor } from './checks.mjs';
import { Process, TOP } from './processes.mjs';
import { ip } from './routers.mjs';

// libtorrent binds to the interface that has its address, and then receives from no other. So this
// address has only a route.
const DHT_ADDRESS = '198.18.0.2';

// Returns the value for `rendezvous-node`.
export async function startMainline(name, address = '127.0.0.1') {
    const dht = new Process(name, join(TOP, 'testnet/mainline.py'), ['--address', address]);
    const endpoint = () => /^ready (.+)$/m.exec(dht.log())?.[1];
    await waitFor(`${name} to start`, WAIT_S, () => endpoint() ?? !dht.isRunning());
    if (!dht.isRunning())
        throw new Error(`${name} has ended: ${dht.log()}`);
    return endpoint();
}

// The same in the internet of routers.mjs. Each call starts a separate DHT.
export async function startDht(name = 'mainline', address = DHT_ADDRESS) {
    await ip([], [`route replace local ${address} dev lo`]);
    return startMainline(name, address);
}
