// The mocks of tests/e2e/slow/chipnet.mjs, for a trial by hand with build/tests/cheap_shoal.
import { readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { CashNetwork, CheapDevice } from '../e2e/lib/cash_network.mjs';

const USAGE = `Usage: node tests/support/cash_mock.mjs chipnet|bitcoincash FILE [PORT]
         A full node on loopback. FILE has an rpcauth line, or rpcuser and rpcpassword.
         Other miners find a block in each minute, or in ten. It prints what your blocks pay.
       node tests/support/cash_mock.mjs bitaxe USER [PORT]
         A device of 1.2 TH/s at the node on this machine.`;
const HASHRATE = 1.2e12;
const TURN_MS = 250;

async function runFullNode(name, file, port) {
    const network = await new CashNetwork(name).listen(readFileSync(file, 'utf8'), port);
    console.log(`${name} is at block ${network.tip.height}`);
    network.on('block', ({ height, outputs }) => {
        for (const { amount, script } of outputs.filter((output) => output.amount > 0n))
            console.log(`block ${height} pays ${Number(amount) / 1e8} to the script ${script}`);
    });
    for (;;) {
        await setTimeout(TURN_MS);
        if (network.nextTime >= network.tip.time + network.spacing)
            network.add();
    }
}

// A share's hash is anywhere below its target, so some shares are blocks, as with real work.
async function mine(device) {
    await device.connect();
    while (!device.connection.isClosed) {
        await setTimeout(TURN_MS);
        if (device.job === null ||
            Math.random() > HASHRATE * TURN_MS / 1000 * Number(device.job.target) / 2 ** 256)
            continue;
        console.log('share:', JSON.stringify(await device.share()));
    }
}

async function runDevice(user, port) {
    for (;;) {
        await mine(new CheapDevice(port, user)).catch((error) => console.log(error.message));
        await setTimeout(10 * TURN_MS);
    }
}

const [kind, argument, port] = process.argv.slice(2);
if (argument !== undefined && kind === 'bitaxe')
    await runDevice(argument, Number(port ?? 3333));
else if (argument !== undefined && ['chipnet', 'bitcoincash'].includes(kind))
    await runFullNode(kind, argument, port && Number(port));
console.error(USAGE);
process.exitCode = 2;
