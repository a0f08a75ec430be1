// Which kinds of homes meet, with and without UPnP, and what their nodes report. Routers are Linux
// NAT and miniupnpd. All pairs run side by side.
import { check, checkEqual, part, say, script, skip } from '../lib/checks.mjs';
import { MEET_S, PORT, Pair, secondsUntil, startInternet } from '../lib/pairs.mjs';
import { enterInternet } from '../lib/routers.mjs';

const REPORT_S = 240; // for a node to check its address twice
const ALONE_S = 150; // longer than two checks
const COLUMNS = [20, 10, 10, 22, 0];
const UPNP = { hasUpnp: true };
// Kinds of homes (pairs.mjs). openPort: where the internet reaches the node. state: its
// router_state once it has a peer.
const KINDS = {
    open: { prepare: (home) => home.forward(PORT), openPort: PORT, state: 'no_upnp' },
    silent: { state: 'no_upnp' },
    resets: { router: { stray: 'reset' }, state: 'no_upnp' },
    mapped: { router: UPNP, openPort: PORT, state: 'confirmed' },
    firewall: { router: UPNP, prepare: (home) => home.addFirewall(), state: 'blocked' },
    ignored: { router: UPNP, prepare: (home) => home.ignoreMappings(), state: 'blocked' },
    carrier: { router: UPNP, prepare: (home) => home.addCarrier(), state: 'second_router',
               hasRandomPorts: true },
};
const PORT_TAKEN = { ...UPNP, takenPort: PORT };
const ALL_KINDS = {
    ...KINDS,
    mapped8401: { ...KINDS.mapped, router: PORT_TAKEN, openPort: PORT + 1 },
    ignored8401: { ...KINDS.ignored, router: PORT_TAKEN },
};
const ROWS = [
    ...Object.keys(KINDS).flatMap((a, i, names) => names.slice(i).map((b) => [a, b])),
    ['mapped8401', 'carrier'], ['ignored8401', 'silent'],
];
// The first home runs the earlier release.
const MIXED_ROWS = [['silent', 'silent'], ['silent', 'resets'], ['resets', 'silent'],
                    ['silent', 'mapped'], ['mapped', 'silent'], ['carrier', 'mapped'],
                    ['mapped', 'carrier'], ['firewall', 'silent'], ['silent', 'firewall']];

const reason = await enterInternet(import.meta.filename);

const isOpen = (kind) => kind.openPort !== undefined;
const hasUpnp = (kind) => kind.router?.hasUpnp;
const canMeet = (kinds) => kinds.some(isOpen) || !kinds.some((kind) => kind.hasRandomPorts);
const withoutUpnp = (kind) => ({
    ...kind, flags: { upnp: 0 }, state: 'off',
    openPort: hasUpnp(kind) ? undefined : kind.openPort });
const timeText = (seconds) => (seconds === null ? 'apart' : `${seconds} s`);
const openAddress = ({ home, kind }) => `${home.publicAddress}:${kind.openPort}`;
const claimsReachable = (own) => own.is_reachable || own.is_on_internet;
const ownOf = async (node) => (await node.ask('dht')).own;

function isSettled(node, own, hasPeer) {
    const { kind } = node;
    const state = kind.state === 'blocked' && !hasPeer ? 'unconfirmed' : kind.state;
    if (own.router_state !== state)
        return false;
    if (isOpen(kind))
        return own.is_reachable && own.is_on_internet && own.advice === null;
    return own.advice !== null && (own.ipv4 !== null) === (state === 'unconfirmed');
}

// Polls the node for MEET_S, and then until its report has settled. Returns the last report.
async function checkReports(node, hasPeer) {
    let own, falseClaim;
    const poll = async () => {
        own = await ownOf(node);
        // A peer with random ports can reach a node, but cannot be asked for that node's address.
        const isTrue = isOpen(node.kind) && [null, openAddress(node)].includes(own.ipv4);
        if (claimsReachable(own) && !isTrue)
            falseClaim ??= own;
    };
    await secondsUntil(MEET_S, poll);
    await secondsUntil(REPORT_S, () => poll().then(() => isSettled(node, own, hasPeer)));
    check(`${node.name} reports its state`, isSettled(node, own, hasPeer), JSON.stringify(own));
    check(`${node.name} is never falsely reachable`, !falseClaim, JSON.stringify(falseClaim));
    return own;
}

// kinds: of the homes that the pair still lacks.
async function tryPair(pair, kinds) {
    await pair.add(...kinds);
    const shouldMeet = canMeet(pair.nodes.map(({ kind }) => kind));
    const [seconds, ...reports] = await Promise.all([
        pair.secondsToMeet(shouldMeet ? MEET_S + REPORT_S : MEET_S), // a punch may miss
        ...pair.nodes.map((node) => node.kind.flags?.program === undefined &&
                                    checkReports(node, shouldMeet))]);
    checkEqual(`${pair.name} ${shouldMeet ? 'meet' : 'cannot meet'} (${timeText(seconds)})`,
               seconds !== null, shouldMeet);
    return { seconds, reports };
}

// Returns the cells of the table's row.
async function tryRow(names, dht) {
    const [name, kinds] = [names.join('+'), names.map((each) => ALL_KINDS[each])];
    const [on, off] = await Promise.all([
        tryPair(new Pair(name, dht), kinds),
        kinds.some(hasUpnp) && tryPair(new Pair(`${name}-off`, dht), kinds.map(withoutUpnp))]);
    if (off)
        check(`${name}: UPnP prevents no meeting`, on.seconds !== null || off.seconds === null);
    return [name, timeText(on.seconds), off ? timeText(off.seconds) : '',
            ...on.reports.map((own) => own.router_state + (own.is_reachable ? ', reachable' : ''))];
}

async function tryTable(dht) {
    const rows = await Promise.all(ROWS.map((names) => tryRow(names, dht)));
    for (const cells of [['homes', 'upnp = 1', 'upnp = 0', 'first node', 'second node'], ...rows])
        say(cells.map((cell, i) => cell.padEnd(COLUMNS[i])).join(''));
}

async function tryRelease(dht) {
    const program = process.env.SHOAL_RELEASED;
    if (program === undefined)
        return skip('pairs with an earlier release', 'SHOAL_RELEASED is not set');
    await Promise.all(MIXED_ROWS.map(([a, b]) => tryPair(
        new Pair(`old-${a}+${b}`, dht), [{ ...KINDS[a], flags: { program } }, KINDS[b]])));
}

async function checkSoon(name, condition) {
    const seconds = await secondsUntil(REPORT_S, condition);
    check(`${name} (${seconds ?? REPORT_S} s)`, seconds !== null);
}

async function startMapped(pair, kind) {
    const [node] = await pair.add(kind);
    await checkSoon(`${node.name} publishes its mapping`, async () => (await ownOf(node)).ipv4);
    return node;
}

async function tryFounder(pair, kind, newcomer) {
    const node = await startMapped(pair, kind);
    const changed = await secondsUntil(ALONE_S, async () => {
        const own = await ownOf(node);
        return own.router_state !== 'unconfirmed' || own.ipv4 === null || claimsReachable(own);
    });
    check(`${node.name} stays published and unconfirmed while it is alone`, changed === null,
          JSON.stringify(await ownOf(node)));
    await tryPair(pair, [newcomer]);
}

// A node announces its listening port until it has a mapping. In an older pool that announcement
// has expired, so it must not help the newcomer here.
async function tryLateNewcomer(pair) {
    const kind = ALL_KINDS.ignored8401;
    const prepare = (home) => kind.prepare(home).then(() => home.allowOnly('meta l4proto tcp'));
    const { home } = await startMapped(pair, { ...kind, prepare });
    await home.allowOnly('meta l4proto { tcp, udp }');
    await tryPair(pair, [KINDS.silent]);
}

// Only a working mapping lets the second home in.
async function tryRenumbering(pair) {
    const { home } = await startMapped(pair, KINDS.mapped);
    await home.renumberMachine();
    await pair.add(KINDS.carrier);
    await checkSoon('a mapping follows the machine', () => pair.isConnected());
}

async function tryTelevision(pair) {
    const [node] = await pair.add({ ...KINDS.silent, prepare: (home) => home.addTelevision() });
    await checkReports(node, false);
    check('the node has found the television', node.home.television.log().includes('description'));
}

const STORIES = {
    founder: (pair) => tryFounder(pair, KINDS.mapped, KINDS.carrier),
    'founder-firewall': (pair) => tryFounder(pair, KINDS.firewall, KINDS.silent),
    'late-ignored8401': tryLateNewcomer,
    renumbered: tryRenumbering,
    television: tryTelevision,
};

await script('router_pairs', async () => {
    if (reason !== '')
        return skip('pairs of homes', reason);
    const dht = await startInternet();
    await Promise.all([
        ...Object.entries(STORIES).map(([name, run]) => part(name, () => run(new Pair(name, dht)))),
        part('the table', () => tryTable(dht)),
        part('the earlier release', () => tryRelease(dht))]);
});
