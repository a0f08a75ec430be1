// A home (routers.mjs) whose only way out is a proxy, and a capture of all its interfaces.
//
// The home has default routes and a resolver, so a program that goes around the proxy sends real
// packets. The capture has them, and the router drops them.
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { WAIT_S, waitFor } from './checks.mjs';
import { Process, folder } from './processes.mjs';
import { Home, INTERNET, ip, run } from './routers.mjs';

const RESOLVER = '198.18.0.53';
const MARK_PORT = 9;
// The kernel sends these by itself, to the local link only: ARP, and ICMPv6 (58), which has a hop
// option (0) before its reports of multicast groups.
const OF_THE_KERNEL = /^(ARP|IP-(0|58) \S+ > ff02::\S+)$/;
const PROGRAM = join(import.meta.dirname, 'capture.py');

/** Writes a file that takes the place of one in /etc. Returns the command that mounts it. */
export function replacing(name, text, owner = 'script') {
    const path = join(folder(`${owner}-etc`), name);
    writeFileSync(path, text);
    return ['mount', '--bind', path, `/etc/${name}`];
}

// In the script's mount namespace, each look-up of a name becomes a packet. A cache or a service of
// the machine would answer over a Unix socket, which no capture shows.
export async function resolveByPackets(server, options) {
    await run([], replacing('nsswitch.conf', 'hosts: files dns\n'));
    await run([], replacing('resolv.conf', `nameserver ${server}\noptions ${options}\n`));
    if (existsSync('/run/nscd'))
        await run([], ['mount', '-t', 'tmpfs', 'none', '/run/nscd']);
}

/** @param {number} proxyPort - At INTERNET. */
export async function makeConfinedHome(name, proxyPort) {
    await resolveByPackets(RESOLVER, 'timeout:1 attempts:1');
    const home = await Home.make(name);
    await home.allowOnly(`ip daddr ${INTERNET} tcp dport ${proxyPort}`);
    if (existsSync('/proc/sys/net/ipv6'))
        await ip(home.through, ['address add 2001:db8::2/64 dev eth0 nodad',
                                'neighbour add 2001:db8::1 lladdr 02:00:00:00:00:01 dev eth0',
                                'route add default via 2001:db8::1']);
    return home;
}

export class Capture {
    static async start(home) {
        const capture = new Capture();
        const [command, ...args] = [...home.through, 'python3', PROGRAM];
        capture.home = home;
        capture.allowed = new Set();
        capture.process = new Process(`${home.name}-capture`, command, args);
        capture.linesRead = 1;
        await waitFor('the capture', WAIT_S, () => capture.process.log().startsWith('ready'));
        return capture;
    }

    /** @param {...string} servers - ADDRESS:PORT of those that the home may use, by TCP. */
    allow(...servers) {
        servers.forEach((server) => this.allowed.add(server));
    }

    /** The packets since the last call, as lines of capture.py. A marker follows the last one. */
    async take() {
        await run(this.home.through, ['bash', '-c', `echo >/dev/udp/${INTERNET}/${MARK_PORT}`]);
        const packets = await waitFor('the marker in the capture', WAIT_S, () => {
            const lines = this.process.log().split('\n').slice(this.linesRead);
            const end = lines.findIndex((line) => line.endsWith(` > ${INTERNET}:${MARK_PORT}`));
            return end >= 0 && lines.slice(0, end);
        });
        this.linesRead += packets.length + 1;
        return packets;
    }

    /** Those of the packets that are neither the kernel's nor of an allowed connection. */
    leaksOf(packets) {
        return packets.filter((line) => {
            const [, from, to] = /^TCP (\S+) > (\S+)$/.exec(line) ?? [];
            return !this.allowed.has(from) && !this.allowed.has(to) && !OF_THE_KERNEL.test(line);
        });
    }

    /** Ends the capture. Returns the number of packets that it has missed. */
    async stop() {
        await this.process.stop();
        return Number(/^missed (\d+)/m.exec(this.process.log())[1]);
    }
}
