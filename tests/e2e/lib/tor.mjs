// A private Tor network on the loopback of a script with a network of its own (netns.mjs): three
// authorities and three relays, all of them exits, and clients. None gets Tor's own authorities.
import { createSocket } from 'node:dgram';
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { waitFor } from './checks.mjs';
import { IN_OWN_NETWORK, Process, folder, freePort, runCommand } from './processes.mjs';

const AUTHORITIES = 3;
const RELAYS = 3;
const BOOTSTRAP_S = 240;
const COMMON = ['TestingTorNetwork 1', 'Log notice stdout', 'ShutdownWaitLength 0', 'NumCPUs 1',
                'PathsNeededToBuildCircuits 0.67', 'DisableDebuggerAttachment 0'];
const VOTING = ['AuthoritativeDirectory 1', 'V3AuthoritativeDirectory 1', 'V3AuthVotingInterval 20',
                'V3AuthVoteDelay 4', 'V3AuthDistDelay 4', 'TestingV3AuthInitialVotingInterval 20',
                'TestingV3AuthInitialVoteDelay 4', 'TestingV3AuthInitialDistDelay 4',
                'TestingDirAuthVoteExit *', 'TestingDirAuthVoteGuard *',
                'TestingDirAuthVoteHSDir *'];

async function run(command, args, options) {
    const { code, out, error } = await runCommand(command, args, options);
    if (code !== 0)
        throw new Error(`${command}: ${out}${error}`);
}

function dataOf(name) {
    const data = folder(`tor-${name}`);
    chmodSync(data, 0o700);
    return data;
}

// Exits ask a name server, and do not read /etc/hosts.
function serveNames(hosts) {
    const socket = createSocket('udp4').bind(53, '127.0.0.1').unref();
    socket.on('message', (query, from) => {
        const labels = [];
        let at = 12;
        for (; query[at] > 0; at += query[at] + 1)
            labels.push(query.toString('latin1', at + 1, at + 1 + query[at]));
        const host = hosts.find(({ name }) => name === labels.join('.').toLowerCase());
        const record = host === undefined || query.readUInt16BE(at + 1) !== 1 ? [] :
            [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 60, 0, 4, ...host.address.split('.').map(Number)];
        const header = [query[0], query[1], 0x81, host === undefined ? 0x83 : 0x80, 0, 1,
                        0, record.length > 0 ? 1 : 0, 0, 0, 0, 0];
        socket.send(Buffer.from([...header, ...query.subarray(12, at + 5), ...record]), from.port,
                    from.address);
    });
    const path = join(folder('tor-names'), 'resolv.conf');
    writeFileSync(path, 'nameserver 127.0.0.1\n');
    return path;
}

function argumentsOf(name, lines) {
    const path = join(dataOf(name), 'torrc');
    writeFileSync(path, [...COMMON, `DataDirectory ${dataOf(name)}`, ...lines, ''].join('\n'));
    return ['--defaults-torrc', '/dev/null', '-f', path];
}

async function makeAuthority(name) {
    const [orPort, dirPort] = [await freePort(), await freePort()];
    const keys = join(dataOf(name), 'keys');
    mkdirSync(keys, { mode: 0o700 });
    await run('tor-gencert', ['--create-identity-key', '--passphrase-fd', '0', '-m', '1',
                              '-a', `127.0.0.1:${dirPort}`], { cwd: keys, input: '\n' });
    await run('tor', [...argumentsOf(name, [`Nickname ${name}`, `ORPort 127.0.0.1:${orPort}`,
        `DirAuthority unused 127.0.0.1:1 ${'f'.repeat(40)}`]), '--list-fingerprint']);
    const read = (path) => readFileSync(join(dataOf(name), path), 'utf8');
    const identity = /^fingerprint (\w+)/m.exec(read('keys/authority_certificate'));
    const fingerprint = read('fingerprint').trim().split(' ')[1];
    return { name, orPort, dirPort, line: `DirAuthority ${name} orport=${orPort} no-v2 ` +
        `v3ident=${identity[1]} 127.0.0.1:${dirPort} ${fingerprint}` };
}

export class TorNetwork {
    /** @param {string} exit - The address from which exits connect.
     *  @param {{ name: string, address: string }[]} hosts - That exits can look up. */
    static async start(exit, hosts) {
        if (process.env[IN_OWN_NETWORK] === undefined)
            throw new Error('Tor runs only in a network of its own');
        const network = new TorNetwork();
        const authorities = await Promise.all(Array.from({ length: AUTHORITIES }, (_, i) =>
            makeAuthority(`authority${i}`)));
        network.authorities = authorities.map(({ line }) => line);
        const names = serveNames(hosts);
        const relay = (name, port) => [
            `Nickname ${name}`, `ORPort 127.0.0.1:${port}`, 'Address 127.0.0.1', 'SocksPort 0',
            'ContactInfo none', 'AssumeReachable 1', 'ExitRelay 1', 'ExitPolicy accept *:*',
            `OutboundBindAddressExit ${exit}`, `ServerDNSResolvConfFile ${names}`,
            'ServerDNSDetectHijacking 0'];
        for (const { name, orPort, dirPort } of authorities)
            network.launch(name,
                           [...relay(name, orPort), `DirPort 127.0.0.1:${dirPort}`, ...VOTING]);
        for (let i = 0; i < RELAYS; i++)
            network.launch(`relay${i}`, relay(`relay${i}`, await freePort()));
        return network;
    }

    launch(name, lines) {
        const args = argumentsOf(name, [...this.authorities, ...lines]);
        return new Process(`tor-${name}`, 'tor', args);
    }

    async startClient(name, lines) {
        const client = this.launch(name, lines);
        await waitFor(`the Tor client ${name}`, BOOTSTRAP_S, () =>
            client.log().includes('Bootstrapped 100%'));
        return client;
    }

    /** Returns the onion address at which this port leads to `target`, ADDRESS:PORT. */
    async startOnion(port, target) {
        const service = join(dataOf('onion'), 'service');
        await this.startClient('onion', ['SocksPort 0', `HiddenServiceDir ${service}`,
                                         `HiddenServicePort ${port} ${target}`]);
        return readFileSync(join(service, 'hostname'), 'utf8').trim();
    }
}
