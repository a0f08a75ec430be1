// The commands for a full node, pasted more than once, and the manual's repair. Their folders are
// moved into a temporary one, and scripts stand in for the system's programs.
// slow/full_node_service.mjs runs the commands under systemd.
import { execFileSync } from 'node:child_process';
import { appendFileSync, cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync }
    from 'node:fs';
import { machine as processor } from 'node:os';
import { dirname, join } from 'node:path';
import { check, checkEqual, script } from './lib/checks.mjs';
import { TOP, folder, runCommand } from './lib/processes.mjs';

const DAEMONS = [
    ['Bitcoin Cash', 'Bitcoin Cash Node', 'bitcoind', 'bitcoin-cash-node-29.0.0', 8332, 8432],
    ['Bitcoin', 'Bitcoin Core', 'bitcoind', 'bitcoin-30.0', 8332, null],
    ['Litecoin', 'Litecoin Core', 'litecoind', 'litecoin-0.21.5.8', 9332, null],
    ['Dogecoin', 'Dogecoin Core', 'dogecoind', 'dogecoin-1.14.9', 22555, null],
].map(([coin, product, program, release, port, spare]) =>
    ({ coin, product, program, release, usual_port: port, spare_port: spare }));

// The file "loaded" exists while the service runs, and has the configuration of its start.
const TOOLS = {
    sudo: 'exec "$@"',
    id: 'test -e user',
    useradd: 'touch user',
    chown: 'echo "$@" >chowned',
    install: 'for last; do :; done; mkdir -p "$last"',
    ss: 'cat listening',
    systemctl: `test -s etc/systemd/system/$2.service || exit 5
        case $1 in
        stop) test ! -e interrupt || exit 1; rm -f loaded ;;
        start) test -e loaded || { cat var/lib/$2/*.conf >loaded; echo >>starts; } ;;
        esac`,
};

const loginOf = (digit) => `rpcauth=shoal:00$${digit.repeat(64)}`;

// The copy is a package of modules, and exports the words of the card.
async function importWeb() {
    const web = folder('web');
    cpSync(join(TOP, 'node/web'), web, { recursive: true });
    writeFileSync(join(web, 'package.json'), '{"type":"module"}');
    appendFileSync(join(web, 'settings/daemon_steps.js'), 'export { presenceOf };');
    // widgets/dom.js uses these when it loads.
    Object.assign(globalThis, { document: new EventTarget(), location: { pathname: '/' } });
    return Object.assign({}, ...await Promise.all(['daemon_service', 'daemon_steps', 'kinds/daemon']
        .map((name) => import(join(web, `settings/${name}.js`)))));
}

const web = await importWeb();

class Machine {
    constructor(daemon) {
        this.daemon = daemon;
        this.name = web.serviceName(daemon);
        this.root = folder(this.name);
        this.data = `var/lib/${this.name}`;
        this.conf = `${this.data}/${daemon.program.slice(0, -1)}.conf`;
        for (const [name, text] of Object.entries(TOOLS))
            this.write(`tools/${name}`, `#!/bin/sh\n${text}\n`);
        this.write('listening', '');
        this.write(`release/bin/${daemon.program}`, '');
        mkdirSync(join(this.root, 'etc/systemd/system'), { recursive: true });
        const archive = `${daemon.release}-${processor()}-linux-gnu.tar.gz`;
        execFileSync('tar', ['-czf', archive, 'release'], { cwd: this.root });
    }

    write(name, text) {
        mkdirSync(dirname(join(this.root, name)), { recursive: true });
        writeFileSync(join(this.root, name), text, { mode: 0o755 });
    }

    /** Null if the file is missing. */
    read(name) {
        const path = join(this.root, name);
        return existsSync(path) ? readFileSync(path, 'utf8') : null;
    }

    remove(...names) {
        names.forEach((name) => rmSync(join(this.root, name)));
    }

    run(text) {
        return runCommand('bash', ['-e'], {
            input: text.replace(/(?<![\w/])\/(var|opt|etc|home)\//g, './$1/'), cwd: this.root,
            env: { PATH: `${this.root}/tools:${process.env.PATH}` } });
    }

    paste(login) {
        const configuration = `prune=5000\nserver=1\n${login}\n`;
        return this.run(web.serviceCommands({ ...this.daemon, configuration }));
    }

    /** The running service must have this login in its first line, and then the given text. */
    async judgePaste(what, login, rest) {
        const { code, out, error } = await this.paste(login);
        checkEqual(`${this.daemon.product}: ${what}`,
                   code === 0 ? this.read('loaded') : out + error, `${login}\n${rest}`);
        return out;
    }
}

async function judgePastes(machine) {
    const { product, usual_port: port, spare_port: spare } = machine.daemon;
    const occupy = () => machine.write('listening', `LISTEN 127.0.0.1:${port} \n`);
    const first = `prune=5000\nserver=1\n${spare === null ? '' : `listen=0\nrpcport=${spare}`}\n`;
    if (spare !== null)
        occupy();
    await machine.judgePaste('the first paste starts it', loginOf('1'), first);
    occupy();
    machine.write(`${machine.data}/blocks/blk00000.dat`, 'kept');
    const said = await machine.judgePaste('a new node gets its login, and the port stays',
                                          loginOf('2'), first);
    checkEqual(`${product}: only the spare port needs Save`, said.includes('Save'), spare !== null);
    const starts = machine.read('starts');
    await machine.paste(loginOf('2'));
    checkEqual(`${product}: a third paste does not restart it`, machine.read('starts'), starts);

    const own = ['# café', 'rpcauth=shoal:00ab$cd', 'rpcauth=ana:00$ef', `#${loginOf('1')}`,
                 '[test]', ''].join('\r\n');
    machine.write(machine.conf, `${loginOf('2')}\r\n${own} ${loginOf('3')}\r\ndbcache=50`);
    const edited = `${own}dbcache=50`;
    await machine.judgePaste('the owner’s lines stay, and the login leaves their section',
                             loginOf('3'), edited);

    machine.write('interrupt', '');
    await machine.paste(loginOf('4'));
    machine.remove('interrupt');
    await machine.judgePaste('an interrupted paste can be repeated', loginOf('4'), edited);
    machine.remove('loaded');
    await machine.judgePaste('a stopped service starts', loginOf('5'), edited);

    machine.remove('loaded', 'user', 'chowned', `etc/systemd/system/${machine.name}.service`);
    await machine.judgePaste('a new system uses the old folder', loginOf('6'), edited);
    checkEqual(`${product}: its new user gets the files`, machine.read('chowned'),
               `-R ${machine.name}: ./${machine.data}\n`);
    checkEqual(`${product}: the blocks are kept`,
               machine.read(`${machine.data}/blocks/blk00000.dat`), 'kept');
}

async function judgeRepair(machine) {
    const [, commands] = /## My full node keeps stopping\n.*?```sh\n(.*?)```/s
        .exec(readFileSync(join(TOP, 'docs/help/troubleshooting.md'), 'utf8'));
    const inFolders = (...names) => names.flatMap((name) =>
        ['', 'testnet4/', 'chipnet/'].map((network) => `${machine.data}/${network}${name}`));
    const wallets = inFolders('wallet.dat', 'database/log.1', 'wallets/blocks/wallet.dat');
    const files = [...wallets, ...inFolders('blocks/index/LOG', 'chainstate/LOG', 'indexes/a/LOG')];
    const [starts, loaded] = [machine.read('starts'), machine.read('loaded')];
    files.forEach((name) => machine.write(name, ''));
    await machine.run(commands.replaceAll('shoal-bitcoincash', machine.name));
    checkEqual(`${machine.daemon.product}: the repair deletes the chain, and no wallet`,
               files.filter((name) => machine.read(name) !== null).join(), wallets.join());
    check(`${machine.daemon.product}: it restarts with its configuration`,
          machine.read('starts') === `${starts}\n` && machine.read('loaded') === loaded);
}

// Bitcoin Cash Node ignores an rpcport without the prefix of its test network.
async function judgeSparePortOfChipnet() {
    const machine = new Machine({ ...DAEMONS[0], coin: 'chipnet', usual_port: 48332,
                                  spare_port: 48432, configuration_section: 'chip' });
    machine.write('listening', 'LISTEN 127.0.0.1:48332 \n');
    await machine.run(web.serviceCommands({ ...machine.daemon,
                                            configuration: `chipnet=1\n${loginOf('1')}\n` }));
    checkEqual('beside testnet4, chipnet gets its own port', machine.read('loaded'),
               `${loginOf('1')}\nchipnet=1\nlisten=0\nchip.rpcport=48432\n`);
}

function judgeAdvice() {
    const [cash, , litecoin] = DAEMONS;
    const wordsOf = (daemon, namesake, seen) =>
        web.presenceOf({ ...daemon, namesake, is_sought: true }, seen)[1];
    check('the card allows for an earlier installation at the port',
          wordsOf(cash, 'Bitcoin Core', { is_port_taken: true }).includes('earlier installation'));
    check('it leads from a failing full node to the commands',
          wordsOf(litecoin, null, { daemon: 'failing' }).includes('paste them again'));
    const url = 'http://127.0.0.1:9332';
    const start = { locked: [], public: { coins: {} }, known: null,
                    found: [{ url, is_accepted: false, program: 'litecoind' }] };
    check('so does the setup, where it asks for a login',
          web.daemon.first(start, { place: url }).hints.password.includes('paste them again'));
}

await script('full_node_commands', async () => {
    for (const daemon of DAEMONS) {
        const machine = new Machine(daemon);
        await judgePastes(machine);
        await judgeRepair(machine);
    }
    await judgeSparePortOfChipnet();
    judgeAdvice();
});
