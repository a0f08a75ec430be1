// Homes behind routers, made of network namespaces, veth pairs and nftables.
//
//   home N, 192.168.N.2 -- router, 198.18.N.2 -- internet: the script's own network, INTERNET
//
// The script runs in namespaces of its own (netns.mjs), and those of homes and routers last only as
// long as its processes. So nothing is added to the machine's network, and nothing remains.
import { readlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { WAIT_S, waitFor } from './checks.mjs';
import { enterOwnNetwork } from './netns.mjs';
import { Process, folder, runCommand } from './processes.mjs';
import { relay } from './relay.mjs';

// The script's address, at which all homes reach what listens on it.
export const INTERNET = '198.18.0.1';

const RELAY = fileURLToPath(new URL('relay.mjs', import.meta.url));
const FORWARDING = '/proc/sys/net/ipv4/ip_forward';

let homesCount = 0;

// `through` is the command that enters a namespace; [] for the script's own.
export async function run(through, words, input) {
    const [command, ...args] = [...through, ...words];
    const { code, error } = await runCommand(command, args, { input });
    if (code !== 0)
        throw new Error(`${words.join(' ')}: ${error.trim().split('\n')[0]}`);
}

export const ip = (through, lines) => run(through, ['ip', '-batch', '-'], `${lines.join('\n')}\n`);
const nft = (through, rules) => run(through, ['nft', '-f', '-'], `${rules}\n`);

// Like a router for homes, it lets only answers in. Without the input chain, an early packet of the
// other side would leave an entry that takes the port away from the home.
function routerRules(keepsPorts) {
    return `table ip router {
        chain forwarded { type nat hook prerouting priority dstnat; }
        chain out {
            type nat hook postrouting priority srcnat
            oifname "wan" masquerade ${keepsPorts ? '' : 'fully-random'}
        }
        chain through { type filter hook forward priority filter; }
        chain in { type filter hook input priority filter; iifname "wan" drop; }
    }`;
}

async function newNamespace(name) {
    const { child: { pid } } = new Process(name, 'unshare', ['--net', 'sleep', 'infinity']);
    await waitFor(`the namespace ${name}`, WAIT_S, () =>
        readlinkSync(`/proc/${pid}/ns/net`) !== readlinkSync('/proc/self/ns/net'));
    return { pid, through: ['nsenter', `--net=/proc/${pid}/ns/net`] };
}

// Call it first, like enterOwnNetwork. Returns '', or why this machine cannot make routers: then
// the script skips its checks.
export async function enterInternet(url) {
    const reason = await enterOwnNetwork(url);
    if (reason !== '')
        return reason;
    process.env.PATH += ':/usr/sbin:/sbin';
    try {
        await ip([], ['link set lo up', `address add ${INTERNET}/32 dev lo`,
                      'link add probe type veth', 'link delete probe']);
        await run([], ['nft', '--check', '-f', '-'], `${routerRules(false)}\n`);
        writeFileSync(FORWARDING, '1');
        return '';
    } catch (error) {
        return `no veth or nftables (node/packaging/install-packages e2e): ${error.message}`;
    }
}

export class Home {
    // keepsPorts: false for a router that gives each connection a random port.
    static async make(name, { keepsPorts = true } = {}) {
        const home = new Home();
        const n = ++homesCount;
        const [router, inside] = await Promise.all([newNamespace(`${name}-router`),
                                                    newNamespace(`${name}-home`)]);
        home.name = name;
        home.publicAddress = `198.18.${n}.2`;
        home.address = `192.168.${n}.2`;
        home.through = inside.through; // put it before a command to run that in the home
        home.router = router.through;
        await ip([], [`link add home${n} type veth peer name wan netns ${router.pid}`,
                      `address add 198.18.${n}.1/24 dev home${n}`, `link set home${n} up`]);
        await ip(home.router, [
            `link add lan type veth peer name eth0 netns ${inside.pid}`,
            `address add ${home.publicAddress}/24 dev wan`, `address add 192.168.${n}.1/24 dev lan`,
            'link set wan up', 'link set lan up', `route add default via 198.18.${n}.1`]);
        await ip(home.through, [
            `address add ${home.address}/24 dev eth0`, 'link set lo up', 'link set eth0 up',
            `route add default via 192.168.${n}.1`]);
        await nft(home.router, routerRules(keepsPorts));
        await run(home.router, ['sh', '-c', `echo 1 >${FORWARDING}`]);
        return home;
    }

    // Makes a port reachable from the internet, for TCP and UDP.
    forward(port) {
        const packets = `iifname "wan" meta l4proto { tcp, udp } th dport ${port}`;
        return nft(this.router, `add rule ip router forwarded ${packets} dnat to ${this.address}`);
    }

    // From now on, the router lets out only packets that match this expression of nftables.
    allowOnly(packets) {
        return nft(this.router, `flush chain ip router through
            add rule ip router through ${packets} accept
            add rule ip router through iifname "lan" drop`);
    }

    // What listens on this loopback port of the script appears on the home's loopback, too.
    async lend(port) {
        const path = join(folder('relays'), `${this.name}-${port}`);
        await relay(path, port);
        await this.startRelay(port, path);
    }

    // What listens on this loopback port of the home appears on the script's loopback, too.
    async borrow(port) {
        const path = join(folder('relays'), `${this.name}-${port}`);
        await this.startRelay(path, port);
        await relay(port, path);
    }

    async startRelay(from, to) {
        const [command, ...args] = [...this.through, process.execPath, RELAY, `${from}`, `${to}`];
        const started = new Process(`${this.name}-relay`, command, args);
        await waitFor(`a relay in ${this.name}`, WAIT_S, () => started.log().includes('ready'));
    }

    // The node (shoal.mjs) runs in this home from its next start. It reaches these loopback ports
    // of the script's daemons, and miners reach its Stratum port as usual.
    async host(node, daemonPorts) {
        node.through = this.through;
        for (const port of daemonPorts)
            await this.lend(port);
        await this.borrow(node.port);
    }
}
