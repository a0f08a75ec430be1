// Two nodes as processes: one joins late over IPv6 and is killed, the other replaces its program
// while miners work. New programs that fail, at once or in the middle, change nothing.
import { chmodSync, copyFileSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { WAIT_S, check, checkEqual, checkReached, part, script, skip, sleep, waitFor }
    from './lib/checks.mjs';
import { Scene } from './lib/devchain_scene.mjs';
import { BIN, adopt, folder, freePort, isAlive, quoted } from './lib/processes.mjs';
import { firstDifference, heldShares, linksOf, problemsOfLinks } from './lib/referee.mjs';
import { shoal } from './lib/shoal.mjs';

const CONNECTIONS = 40;
const PAUSE_MS = 20; // between shares during an upgrade
const HAS_IPV6 = Object.values(networkInterfaces()).flat().some(({ address }) => address === '::1');
const SHOAL = join(BIN, 'shoal');
const PROGRAM = join(folder('bin'), 'shoal');

// Like a package manager: the running process keeps the old file.
function install(write) {
    const fresh = `${PROGRAM}.new`;
    write(fresh);
    chmodSync(fresh, 0o755);
    renameSync(fresh, PROGRAM);
}

const installBuild = () => install((path) => copyFileSync(SHOAL, path));
const installScript = (text) => install((path) => writeFileSync(path, `#!/bin/sh\n${text}\n`));
const processOf = async (node) => (await node.ask('status')).upgrade.process;

async function judgeChains(scene, when) {
    const nodes = [scene.node, scene.peer];
    await scene.waitForAgreement(nodes);
    const shares = [...scene.rigs, scene.ben].flatMap((rig) => rig.accepted());
    const { linkTarget } = scene.ben;
    const grains = shares.filter(({ pow }) => pow <= linkTarget || scene.ben.isGrain(pow));
    const held = await waitFor(`all ${grains.length} grains on both nodes`, WAIT_S, async () => {
        const both = await Promise.all(nodes.map(heldShares));
        return both.every(({ all }) => grains.every(({ id }) => all.has(id))) && both;
    });
    checkEqual(`${when}: both nodes have the same links, and all ${grains.length} grains`,
               firstDifference(held[0].links, held[1].links), '');
    checkEqual(`${when}: the links follow the protocol`,
               problemsOfLinks(scene.pool, linksOf(scene.pool, held[0])).join('; '), '');
}

async function joinLate(scene) {
    await scene.mine(scene.rigs.slice(0, 2), 3);
    const { own: { seed } } = await scene.node.ask('dht');
    scene.peer = await scene.startPeer('second', HAS_IPV6 ? {
        'peer-listen': `[::1]:${await freePort()}`, seed: seed.replace(/^.*:/, '[::1]:') } : {});
    await scene.waitForAgreement([scene.node, scene.peer]);
    scene.ben = await scene.connect('ben', 'p2tr', { node: scene.peer });
    await scene.mine([scene.ben], 1);
    await judgeChains(scene, 'after a late start');
}

async function killPeer(scene) {
    const { peer, ben } = scene;
    await ben.update();
    await ben.find((pow) => ben.isGrain(pow));
    await peer.process.kill();
    await scene.mine(scene.rigs.slice(0, 2), 2);
    await peer.start();
    await scene.waitForAgreement([scene.node, peer]);
    await scene.mine([ben], 2); // a link that includes the grain carries it to the other node
    await judgeChains(scene, 'after kill -9');
}

// Runs `shoal upgrade` while all miners submit one grain after another.
async function upgrade({ node, rigs }, what) {
    const connections = rigs.map(({ connection }) => connection);
    const upgrading = shoal('upgrade', '--data', node.data);
    const submit = (rig) => rig.find((pow) => rig.isGrain(pow));
    for (let i = 0; await Promise.race([upgrading, sleep(PAUSE_MS)]) === undefined; i++)
        await submit(rigs[i % rigs.length]);
    await Promise.all(rigs.map(submit));
    check(`${what}: all shares are accepted, over the same connections`,
          rigs.every(({ connection }, i) => connection === connections[i] && !connection.isClosed));
    return upgrading;
}

async function judgeFailure(scene, what, text, reason) {
    const before = await processOf(scene.node);
    installScript(text);
    const { code, error } = await upgrade(scene, what);
    check(`${what}: the command fails with the reason`, code === 1 && error.includes(reason),
          error);
    checkEqual(`${what}: the same process continues`, await processOf(scene.node), before);
}

async function judgeFailures(scene) {
    await judgeFailure(scene, 'no program', 'echo "shoal: a library is missing" >&2; exit 1',
                       'a library is missing');
    // The node kills a failed successor. Without exec that is the shell, so the program can finish
    // its leak check.
    const real = `${quoted(SHOAL)} "$@"`;
    await judgeFailure(scene, 'wrong configuration',
                       `${real} --stratum-difficulty=none; exit $?`, 'stratum-difficulty');
    await judgeFailure(scene, 'a failure in the middle', `ulimit -n 60; ${real}; exit $?`,
                       'open files');
}

// The new process may have read the configuration before it changed.
async function judgeReload({ node }) {
    const before = await processOf(node);
    installScript('exec sleep 300');
    const upgrading = shoal('upgrade', '--data', node.data);
    await waitFor('the new program to start', WAIT_S, async () =>
        (await node.ask('status')).upgrade.state === 'loading');
    node.process.send('SIGHUP');
    const { code, error } = await upgrading;
    check('SIGHUP reloads, which ends an upgrade', code === 1 && error.includes('reloaded'), error);
    checkEqual('the same process continues', await processOf(node), before);
    await checkReached('the audit log names the signal', WAIT_S, () =>
        readFileSync(join(node.data, 'audit.log'), 'utf8').includes('SIGHUP'));
}

async function judgeUpgrade(scene, what) {
    const before = await scene.node.ask('status');
    installBuild();
    const { code, error } = await upgrade(scene, what);
    check(`${what} succeeds`, code === 0, error);
    const after = await scene.node.ask('status');
    adopt(after.upgrade.process);
    await checkReached('the old process ends', WAIT_S, () => !isAlive(before.upgrade.process));
    check('the uptime goes on', Math.abs(after.started_at - before.started_at) <= 1);
    await scene.mine(scene.rigs.slice(0, 1), 2);
    await judgeChains(scene, `after the ${what}`);
}

async function judgeEnd({ node, rigs }) {
    checkEqual('miners and node count the same shares',
               (await node.ask('status')).stratum.shares.accepted,
               rigs.flatMap((rig) => rig.accepted()).length);
    rigs.forEach(({ connection }) => connection.close());
    const pid = await processOf(node);
    process.kill(pid, 'SIGTERM');
    await checkReached('the last process stops', WAIT_S, () => !isAlive(pid));
}

await script('peers', async () => {
    installBuild();
    if (!HAS_IPV6)
        skip('a node with IPv6 only', 'this machine does not have the address ::1');
    const port = await freePort();
    const scene = await Scene.begin('first', {
        program: PROGRAM, 'peer-listen': `127.0.0.1:${port}${HAS_IPV6 ? `,[::1]:${port}` : ''}` });
    scene.rigs = await Promise.all(Array.from({ length: CONNECTIONS }, (_, i) =>
        scene.connect(`rig${i}`, 'p2wpkh')));
    await joinLate(scene);
    await part('kill -9', () => killPeer(scene));
    await part('new programs that fail', () => judgeFailures(scene));
    await part('a reload during an upgrade', () => judgeReload(scene));
    await part('first upgrade', () => judgeUpgrade(scene, 'first upgrade'));
    await part('second upgrade', () => judgeUpgrade(scene, 'second upgrade'));
    await judgeEnd(scene);
});
