// Homes behind routers, made of network namespaces, veth pairs and nftables.
//
//   home N, 192.168.N.2 -- router, 198.18.N.2 -- internet: the script's own network, INTERNET
//
// The script runs in namespaces of its own (netns.mjs), and those of homes and routers last only as
// long as its processes. So nothing is added to the machine's network, and nothing remains.
import { existsSync, readlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MissingProgram, WAIT_S, waitFor } from './checks.mjs';
import { enterOwnNetwork } from './netns.mjs';
import { Process, findProgram, folder, runCommand } from './processes.mjs';
import { relay } from './relay.mjs';

// The script's address, at which all homes reach what listens on it.
export const INTERNET = '198.18.0.1';
// Its address for the homes that have called plugIn, also while their line is down.
export const NEARBY = '10.0.0.1';

const RELAY = join(import.meta.dirname, 'relay.mjs');
const TELEVISION = join(import.meta.dirname, 'television.mjs');
const DELAY = join(import.meta.dirname, 'delay.py');
const FORWARDING = '/proc/sys/net/ipv4/ip_forward';
const NO_LINK_LOCAL = '/proc/sys/net/ipv6/conf/default/addr_gen_mode';
const UDP_TIMEOUTS_S = { udp_timeout: 30, udp_timeout_stream: 120 }; // the defaults of Linux
// miniupnpd maps no port if its outside address is a reserved one, such as 198.18.N.2. The script's
// internet has no route to the real owner of this network.
const PUBLIC_NETWORK = '11.0';
// What a router does with a packet that is not an answer. OpenWrt resets by default.
const STRAY_RULES = {
    drop: 'iifname "wan" drop',
    reset: 'iifname "wan" reject with tcp reset; iifname "wan" reject',
};
// The names are the defaults of miniupnpd.
const UPNP_RULES = `table inet filter {
    chain miniupnpd {}
    chain prerouting_miniupnpd {}
    chain postrouting_miniupnpd {}
    chain mapped { type nat hook prerouting priority dstnat; jump prerouting_miniupnpd; }
}`;
const UPNP_SETTINGS = `ext_ifname=wan
listening_ip=lan
secure_mode=yes
uuid=00000000-0000-4000-8000-000000000001
allow 1024-65535 192.168.0.0/16 1024-65535
`;

let networksCount = 0;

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
function routerRules(keepsPorts, stray = 'drop') {
    return `table ip router {
        chain forwarded { type nat hook prerouting priority dstnat; }
        chain out {
            type nat hook postrouting priority srcnat
            oifname "wan" masquerade ${keepsPorts ? '' : 'fully-random'}
        }
        chain through { type filter hook forward priority filter; }
        chain in { type filter hook input priority filter; ${STRAY_RULES[stray]}; }
    }`;
}

async function newNamespace(name) {
    const { child: { pid } } = new Process(name, 'unshare', ['--net', 'sleep', 'infinity']);
    await waitFor(`the namespace ${name}`, WAIT_S, () =>
        readlinkSync(`/proc/${pid}/ns/net`) !== readlinkSync('/proc/self/ns/net'));
    return { pid, through: ['nsenter', `--net=/proc/${pid}/ns/net`] };
}

async function startHelper(name, [command, ...args]) {
    const helper = new Process(name, command, args);
    await waitFor(`${name} to start`, WAIT_S, () => helper.log().includes('ready'));
    return helper;
}

// Call it first, like enterOwnNetwork. Returns '', or why this machine cannot make routers: then
// the script skips its checks.
export async function enterInternet(path) {
    const reason = await enterOwnNetwork(path);
    if (reason !== '')
        return reason;
    process.env.PATH += ':/usr/sbin:/sbin';
    try {
        await ip([], ['link set lo up', `address add ${INTERNET}/32 dev lo`,
                      `address add ${NEARBY}/32 dev lo`,
                      'link add probe type veth', 'link delete probe']);
        await run([], ['nft', '--check', '-f', '-'], `${routerRules(false)}\n`);
        writeFileSync(FORWARDING, '1');
        // A new cable would get its IPv6 address up to two seconds later. Chromium takes that for
        // a change of network, and aborts the requests of a page that is loading.
        if (existsSync(NO_LINK_LOCAL))
            writeFileSync(NO_LINK_LOCAL, '1');
        return '';
    } catch (error) {
        return `no veth or nftables (node/packaging/install-packages e2e): ${error.message}`;
    }
}

// Delays the packets between homes with public addresses. Not every kernel has netem.
export async function delayInternet(roundTripMs) {
    await ip([], ['tuntap add delay mode tun']).catch((error) => {
        throw new MissingProgram(`no TUN device: ${error.message}`);
    });
    for (const device of ['all', 'delay'])
        writeFileSync(`/proc/sys/net/ipv4/conf/${device}/rp_filter`, '0');
    await startHelper('delay', ['python3', DELAY, 'delay', `${roundTripMs / 2}`]);
    const homes = `${PUBLIC_NETWORK}.0.0/16`;
    await ip([], ['link set delay up', 'route add default dev delay table 1',
                  'rule add priority 1 iif delay table main',
                  `rule add priority 2 from ${homes} to ${homes} table 1`]);
}

export class Home {
    // keepsPorts: false for a router that gives each connection a random port.
    // hasUpnp: the router runs miniupnpd. speed: that of the nodes' FastClock (clock.mjs).
    // isPublic: its address is not a reserved one. stray: a key of STRAY_RULES.
    // takenPort: miniupnpd has mapped it to another machine.
    static async make(name, { keepsPorts = true, hasUpnp = false, speed = 1, isPublic = hasUpnp,
                              stray, takenPort } = {}) {
        const home = Object.assign(new Home(),
                                   { name, keepsPorts, hasUpnp, isPublic, stray, takenPort });
        const n = ++networksCount;
        const [router, inside] = await Promise.all([newNamespace(`${name}-router`),
                                                    newNamespace(`${name}-home`)]);
        home.line = `home${n}`;
        home.lan = `192.168.${n}`;
        home.address = `${home.lan}.2`;
        home.through = inside.through; // put it before a command to run that in the home
        home.pid = inside.pid;
        home.router = router.through;
        await ip([], [`link add ${home.line} type veth peer name wan netns ${router.pid}`,
                      `link set ${home.line} up`]);
        await ip(home.router, [
            `link add lan type veth peer name eth0 netns ${inside.pid}`,
            `address add ${home.lan}.1/24 dev lan`, 'link set wan up', 'link set lan up']);
        await ip(home.through, [
            `address add ${home.address}/24 dev eth0`, 'link set lo up', 'link set eth0 up',
            `route add default via ${home.lan}.1`]);
        await home.connect(n);
        await home.startRouter();
        const timeouts = Object.entries(UDP_TIMEOUTS_S).map(([key, seconds]) =>
            `echo ${Math.ceil(seconds / speed)} >/proc/sys/net/netfilter/nf_conntrack_${key}`);
        await run(home.router, ['sh', '-ec', [`echo 1 >${FORWARDING}`, ...timeouts].join('\n')]);
        return home;
    }

    // Brings the line up, with a new address unless n is the number of an earlier network.
    async connect(n = ++networksCount) {
        const network = `${this.isPublic ? PUBLIC_NETWORK : '198.18'}.${n}`;
        this.networkNumber = n;
        this.publicAddress = `${network}.2`;
        this.gateway = `${network}.1`;
        await ip([], [`address replace ${this.gateway}/24 dev ${this.line}`,
                      `route replace ${this.publicAddress} dev ${this.line}`]);
        await ip(this.router, [`address add ${this.publicAddress}/24 dev wan`,
                               `route add default via ${this.gateway}`]);
    }

    // The router loses its address and its connections. Packets to that address get no answer.
    async disconnect() {
        await ip([], [`route replace blackhole ${this.publicAddress}`]);
        await ip(this.router, [`address delete ${this.publicAddress}/24 dev wan`]);
        await run(this.router, ['conntrack', '--flush']);
    }

    async changeAddress() {
        await this.disconnect();
        await this.connect();
    }

    // The router is off until `meanwhile` returns. It keeps its address, but no open port.
    async reboot(meanwhile) {
        await this.upnp?.kill();
        await this.disconnect();
        await meanwhile();
        await this.startRouter();
        await this.connect(this.networkNumber);
    }

    async startRouter() {
        await nft(this.router, `flush ruleset\n${routerRules(this.keepsPorts, this.stray)}`);
        if (!this.hasUpnp)
            return;
        if (findProgram('miniupnpd') === undefined)
            throw new MissingProgram('miniupnpd is not installed');
        await nft(this.router, UPNP_RULES);
        const path = join(folder('routers'), this.name);
        const leases = this.takenPort === undefined ? [] : ['TCP', 'UDP'].map((protocol) =>
            `${protocol}:${this.takenPort}:${this.lan}.9:${this.takenPort}:0:other\n`);
        writeFileSync(`${path}.leases`, leases.join(''));
        writeFileSync(path, `lease_file=${path}.leases\n${UPNP_SETTINGS}`);
        const [command, ...args] =
            [...this.router, 'miniupnpd', '-d', '-f', path, '-P', `${path}.pid`];
        this.upnp = new Process(`${this.name}-upnp`, command, args);
        await waitFor(`miniupnpd in ${this.name}`, WAIT_S,
                      () => this.upnp.log().includes('HTTP listening'));
    }

    // Makes a port reachable from the internet, for TCP and UDP.
    forward(port) {
        const packets = `iifname "wan" meta l4proto { tcp, udp } th dport ${port}`;
        return nft(this.router, `add rule ip router forwarded ${packets} dnat to ${this.address}`);
    }

    // miniupnpd still grants mappings, but they have no effect.
    ignoreMappings() {
        return nft(this.router, 'flush chain inet filter mapped');
    }

    // The machine admits only answers and the home network, as after "ufw allow from" that network.
    addFirewall() {
        return nft(this.through, `table ip machine {
            chain in {
                type filter hook input priority filter; policy drop
                ct state established,related accept
                ip saddr { 127.0.0.0/8, ${this.lan}.0/24 } accept
            }
        }`);
    }

    // The public address moves to a carrier's NAT with random ports, in front of the router. The
    // line cannot be disconnected afterwards.
    async addCarrier() {
        const { pid, through } = await newNamespace(`${this.name}-carrier`);
        await this.upnp?.kill();
        await ip(this.router, [
            `link set wan netns ${pid}`, `link add wan type veth peer name lan netns ${pid}`]);
        await ip(this.router, [
            'address add 100.64.0.2/24 dev wan', 'link set wan up',
            'route add default via 100.64.0.1']);
        await ip(through, [
            'address add 100.64.0.1/24 dev lan', `address add ${this.publicAddress}/24 dev wan`,
            'link set lan up', 'link set wan up', `route add default via ${this.gateway}`]);
        await nft(through, routerRules(false));
        await run(through, ['sh', '-c', `echo 1 >${FORWARDING}`]);
        await this.startRouter();
    }

    async addTelevision() {
        const address = `${this.lan}.30`;
        await ip(this.router, [`address add ${address}/24 dev lan`]);
        this.television = await startHelper(`${this.name}-television`,
            [...this.router, process.execPath, TELEVISION, address]);
    }

    // The machine gets another address in the home network.
    renumberMachine() {
        this.address = `${this.lan}.3`;
        return ip(this.through, [
            `address delete ${this.lan}.2/24 dev eth0`, `address add ${this.address}/24 dev eth0`,
            `route add default via ${this.lan}.1`]);
    }

    // From now on, the router lets out only packets that match this expression of nftables.
    allowOnly(packets) {
        return nft(this.router, `flush chain ip router through
            add rule ip router through ${packets} accept
            add rule ip router through iifname "lan" drop`);
    }

    // Adds a cable that leads only to NEARBY, and returns the home's address on it. Unlike a relay,
    // it does not wait for the script.
    async plugIn() {
        const [cable, address] = [`${this.line}-near`, `10.0.${this.networkNumber}.2`];
        await ip([], [`link add ${cable} type veth peer name eth1 netns ${this.pid}`,
                      `link set ${cable} up`, `route add ${address} dev ${cable} src ${NEARBY}`]);
        await ip(this.through, [`address add ${address} peer ${NEARBY} dev eth1`,
                                'link set eth1 up']);
        return address;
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

    startRelay(from, to) {
        return startHelper(`${this.name}-relay`,
                           [...this.through, process.execPath, RELAY, `${from}`, `${to}`]);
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
