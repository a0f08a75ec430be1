// The commands that the dashboard offers for a full node, under systemd with a real litecoind.
import { randomBytes } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { addressOf } from '../lib/addresses.mjs';
import { withBrowser } from '../lib/browser.mjs';
import { MissingProgram, WAIT_S, check, checkEqual, checkReached, script, skip, waitFor }
    from '../lib/checks.mjs';
import { FIRST_ADDRESS, HomeMachine, ROUTER, copyCommands } from '../lib/home_machine.mjs';
import { MockPool } from '../lib/mock_pool.mjs';
import { findProgram, folder } from '../lib/processes.mjs';
import { enterInternet } from '../lib/routers.mjs';
import { choosePool, enterOldPool, startNode } from '../lib/setup.mjs';
import { Systemd } from '../lib/systemd.mjs';

const CHAIN = 'litecoin-regtest'; // which has no seeds
const NAME = `shoal-${CHAIN}`;
const CLI = `timeout ${WAIT_S} setpriv --reuid=${NAME} ` +
    `/opt/${NAME}/bin/litecoin-cli -datadir=/var/lib/${NAME} -rpcwait`;
// Debian's command is a script around the program.
const LITECOIND = ['/usr/lib/litecoin/litecoind'].find(existsSync) ?? findProgram('litecoind');
const { address } = addressOf(CHAIN, 'p2wpkh', 'owner');

const reason = await enterInternet(import.meta.filename);

async function judgeRefusal(machine, commands, when) {
    const { code } = await machine.paste(commands);
    const made = await machine.must(`find /etc /opt /var/lib -name '${NAME}*'`);
    check(`${when}, the commands fail and create nothing`, code === 1 && made === '', made);
}

async function judgeRefusals(machine, commands) {
    await machine.download('dogecoin-1.14.9', { dogecoind: '/bin/false' });
    await judgeRefusal(machine, commands, 'with only another coin’s download');
    await machine.download('litecoin-0.21.4', { litecoind: LITECOIND,
                                                'litecoin-cli': findProgram('litecoin-cli') });
    await machine.must(`systemd-run -u own ${LITECOIND} -regtest -connect=0 -datadir=/tmp`);
    await waitFor('the owner’s litecoind', WAIT_S, () => machine.must('ss -ltn | grep :19443'));
    await judgeRefusal(machine, commands, 'beside the owner’s own litecoind');
    await machine.must('systemctl stop own');
}

// litecoind gives no template without a peer.
async function startPeer(machine) {
    await machine.must(`${CLI} getblockcount
        systemd-run ${LITECOIND} -regtest -datadir=/tmp -server=0 -connect=127.0.0.1`);
}

async function judgeService(machine, commands) {
    const isUsed = async () => (await machine.status()).borrowing.daemon === 'ready';
    const state = () => machine.must(`systemctl show -p MainPID ${NAME}
        cat /var/lib/${NAME}/litecoin.conf /etc/systemd/system/${NAME}.service /etc/passwd`);
    await machine.must(commands);
    await startPeer(machine);
    await machine.must(`${CLI} generatetoaddress 3 ${address}`);
    await checkReached('the node logs in to the service by itself', WAIT_S, isUsed);
    checkEqual('the service has its own user and folder',
               await machine.must(`stat -c %U /var/lib/${NAME}/regtest/blocks`), NAME);

    await machine.must(`echo dbcache=50 >>/var/lib/${NAME}/litecoin.conf
                        echo '# edited' >>/etc/systemd/system/${NAME}.service`);
    const before = await state();
    await machine.must(commands);
    check('a second paste keeps the process, and the owner’s edits', await state() === before);

    await machine.must(`systemctl stop shoal ${NAME}`); // as a shutdown does
    await machine.systemd.stop();
    await machine.boot(FIRST_ADDRESS);
    await startPeer(machine);
    await checkReached('after a restart of the machine, the node has it again', WAIT_S, isUsed);
    checkEqual('with its blocks', await machine.must(`${CLI} getblockcount`), '3');
}

// Scripts stand in for the programs of further releases.
async function judgeUpdates(machine, commands) {
    const program = join(folder('updates'), 'litecoind');
    const installed = () => machine.must(`cksum /opt/${NAME}/bin/litecoind`);
    const download = (version, text, processor) => {
        writeFileSync(program, text, { mode: 0o755 });
        return machine.download(`litecoin-${version}`, { litecoind: program }, processor);
    };
    let before = await installed();
    await download('0.21.5', 'foreign', 'sparc64');
    await machine.must(commands);
    checkEqual('a download for another processor is left aside', await installed(), before);

    before = await installed();
    await download('0.21.6', randomBytes(200000));
    await machine.must('truncate -s 100000 litecoin-0.21.6-*');
    check('half a download fails, and the program stays',
          (await machine.paste(commands)).code !== 0 && await installed() === before);

    await download('0.21.7', '#!/missing\n');
    check('a program that cannot run is an error', (await machine.paste(commands)).code !== 0);

    await download('0.21.10', `#!/bin/sh\ntouch /var/lib/${NAME}/updated\nexec sleep infinity\n`);
    await machine.must(commands);
    await checkReached('the newest release runs', WAIT_S, () =>
        machine.must(`ls /var/lib/${NAME}/updated`));
}

async function judge(systemd, browser) {
    const oldPool = await new MockPool().listen(0, '0.0.0.0');
    const machine = await HomeMachine.install(systemd, '127.0.0.1:6881');
    const watched = await machine.openSetup(browser);
    await choosePool(watched, `pool ${CHAIN}`, 'antminer-l');
    await enterOldPool(watched, { url: ROUTER, port: oldPool.port, user: address });
    await startNode(watched);
    await watched.page.click('#dashboard');
    const commands = await copyCommands(watched);
    await watched.close();
    await judgeRefusals(machine, commands);
    await judgeService(machine, commands);
    await judgeUpdates(machine, commands);
}

await script('full_node_service', async () => {
    if (LITECOIND === undefined)
        throw new MissingProgram('litecoind is not installed');
    const systemd = reason === '' ? Systemd.make() : { problem: reason };
    if (systemd.problem !== '')
        return skip('the service of the full node', systemd.problem);
    return withBrowser((browser) => judge(systemd, browser), { machine: FIRST_ADDRESS })
        .finally(() => systemd.stop());
});
