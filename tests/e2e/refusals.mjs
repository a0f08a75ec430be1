// Invalid values for every configuration key, damaged pool files and misused commands. Each error
// names the key, the value and a valid one, and has the documented exit status (0 done, 1 not
// possible, 2 misused, 3 no node).
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { Devchain } from './lib/daemons.mjs';
import { BIN, Process, folder, freePort, runCommand, strerror } from './lib/processes.mjs';
import { newPool, shoal } from './lib/shoal.mjs';
import { SmallDisk } from './lib/small_disk.mjs';
import { WAIT_S, check, checkEqual, part, script, skip, waitFor } from './lib/checks.mjs';

const MISUSED = 2;
const FAILED = 1;
const UNREACHED = 3;

const KEY = '0123456789abcdef'.repeat(4);

// The node would add a warning for each variable of other scripts, such as SHOAL_RELEASED.
for (const name of Object.keys(process.env).filter((key) => key.startsWith('SHOAL_')))
    delete process.env[name];

const literal = (text) => new RegExp(RegExp.escape(text));

// key, values that are wrong, what the sentence must hold besides key and value
const WRONG_VALUES = [
    ['config', ['/nowhere/shoal.ini'], literal(strerror('ENOENT'))],
    ['node-name', ['hall 2', 'n'.repeat(64)], /at most 63 letters/],
    ['site', ['yes', '2', ''], /0 or 1/],
    ['leave-pool', ['an id'], /16 digits/],
    ['seed', ['8400', `here:8400/${'0'.repeat(63)}`, `here:/${KEY}`, `:1/${KEY}`,
              `here:70000/${KEY}`], /shoal dht/],
    ['rendezvous', ['yes', '2', ''], /0, 1 or auto/],
    ['rendezvous-node', ['here', 'here:0', '[::1]:6881'], /IPv4 address, and a port/],
    ['first-node', ['yes', '2', ''], /0 or 1/],
    ['borrow-templates', ['yes'], /0, 1 or auto/],
    ['lender', [KEY.slice(2), `here:8400/${KEY}`], /node id/],
    ['lend-templates', ['2'], /0, 1 or auto/],
    ['secret', ['hush', KEY.slice(2), `${KEY}00`, '0'.repeat(64)], /shoal pool secret/],
    ['setup', ['yes'], /0 or 1/],
    ['setup-code', ['s'.repeat(65)], /8 to 64/],
    ['proxy', ['http://127.0.0.1:8118', 'socks4://127.0.0.1:9050', '127.0.0.1'],
     /socks5:\/\/HOST:PORT/],
    ['upnp', ['on', '-1'], /0 or 1/],
    ['daemon', ['stratum+tcp://127.0.0.1', '8332', 'http://', 'http://h:99999'],
     /http:\/\/127\.0\.0\.1:8332/],
    ['daemon-user', ['u'.repeat(300)], /255/],
    ['daemon-password', ['p'.repeat(300)], /255/],
    ['daemon-cookie', ['c'.repeat(2000)], /too long/],
    ['daemon-poll', ['0', '31', 'x', '-1', '1.5', ''], /1 to 30/],
    ['aux-daemon', ['stratum://127.0.0.1', '22555'], /http:\/\/127\.0\.0\.1:22555/],
    ['aux-daemon-user', ['u'.repeat(300)], /255/],
    ['aux-daemon-password', ['p'.repeat(300)], /255/],
    ['aux-daemon-cookie', ['c'.repeat(2000)], /too long/],
    ['aux-daemon-poll', ['0', '31'], /1 to 30/],
    ['aux-required', ['yes'], /0 or 1/],
    ['peer-listen', ['84OO', '0.0.0.0:0', 'host:8400', 'unix:/x', '[::]:70000'],
     /0\.0\.0\.0:8400/],
    ['peer-public', ['my.host', '1.2.3.4:0', '::1', '1.2.3.4.5'], /IP address/],
    ['peer-entry', ['maybe'], /0 or 1/],
    ['peer-proof', ['maybe'], /0 or 1/],
    ['peer-inbound', ['0', '81', 'all'], /1 to 80/],
    ['peer-outbound', ['0', '17', '-3'], /1 to 16/],
    ['stratum-listen', ['x', '127.0.0.1', '1.2.3.4.5:3333', '127.0.0.1:70000', 'host:3333'],
     /0\.0\.0\.0:3333/],
    ['stratum-listen-proxied', ['x', '127.0.0.1', 'host:3334'], /0\.0\.0\.0:3333/],
    ['stratum-listen-customers', ['x', '127.0.0.1', 'host:3334'], /0\.0\.0\.0:3333/],
    ['stratum-fee', ['-1', '100', '1.5', 'some'], /0 to 99/],
    ['stratum-fee-address', ['x'.repeat(2000)], /too long/],
    ['stratum-fee-aux-address', ['x'.repeat(2000)], /too long/],
    ['stratum-address', ['a b', 'host:0', 'stratum+tcp://host:x', '0.0.0.0:3333'], /HOST:PORT or/],
    ['stratum-connections', ['0', '1000001', 'many'], /1 to 1000000/],
    ['stratum-connections-per-address', ['0', '99999999999999999999', '1e-3'], /1 to 1000000/],
    ['stratum-difficulty', ['-1', 'nan', 'inf', '1e-12', '1e16', 'x'], /1e-9 to 1e15/],
    ['stratum-difficulty-min', ['-0.5', '1e99', ' '], /1e-9 to 1e15/],
    ['stratum-shares-per-minute', ['0', '601', 'often'], /0\.1 to 600/],
    ['stratum-version-mask', ['1fffe00', 'zzzzzzzz', '1fffe0000'], /1fffe000/],
    ['stratum-device-override', ['x'.repeat(2000)], /too long/],
    ['stratum-public', ['yes'], /0 or 1/],
    ['upstream-url', ['http://pool.example.org', 'stratum+tcp://pool.example.org',
                      'pool.example.org:70000'], /solo\.example\.org:3333/],
    ['upstream-user', ['u'.repeat(300)], /255/],
    ['upstream-allow', ['ben', 'everyone'], /payout address, all, or only/],
    ['upstream-password', ['p'.repeat(300)], /255/],
    ['upstream-after', ['-1', 'soon'], /to \d+/],
    ['upstream-back', ['0', '86401'], /1 to 86400/],
    ['upstream-share', ['101', 'most', '-1'], /percentage from 0 to 100/],
    ['http-listen', ['127.0.0.1', 'localhost:8080', '127.0.0.1:x'], /127\.0\.0\.1:8080/],
    ['http-host', ['x'.repeat(2000)], /too long/],
    ['http-origin', ['homeassistant.local', 'http://h/page'], /http:\/\/homeassistant/],
    ['http-tls-cert', ['c'.repeat(2000)], /too long/],
    ['http-tls-key', ['k'.repeat(2000)], /too long/],
    ['http-plain', ['yes'], /0 or 1/],
    ['http-public', ['no'], /0 or 1/],
    ['devices', ['yes'], /0 or 1/],
    ['temperature-limit', ['29', '167', '110 F'], /30 to 120/],
    ['power-price', ['-1', 'cheap', '1e10'], /0\.000001 to 1e9, or 0/],
    ['currency', ['c'.repeat(16)], /15 characters/],
    ['coin-price', ['-1', 'much', '1e13'], /0\.000001 to 1e12, or 0/],
    ['aux-coin-price', ['-1', 'much', '1e13'], /0\.000001 to 1e12, or 0/],
    ['notify', ['here', 'https://'], /https:\/\/HOST\/PATH/],
    ['notify-away', ['0', '1441', 'soon'], /0\.01 to 1440/],
    ['replaced-secrets', ['x'.repeat(2000)], /too long/],
    ['notify-secret', ['hush', KEY.slice(2), `${KEY}00`], /64 hex digits/],
    ['notify-program', ['/bin/true'], /set it in the configuration file/],
    ['otlp-url', ['grpc://127.0.0.1:4317'], /OTLP over HTTP/],
    ['log-level', ['loud', 'INFO', '3'], /error, warn, info or debug/],
    ['log-format', ['xml', 'JSON'], /text or json/],
];
// Whether these are right shows when they are opened, not when they are read.
const OPENED_LATER = ['pool', 'data'];
const HIDDEN = ['daemon-password', 'secret', 'setup-code', 'notify', 'notify-secret',
                'notify-program'];
const SHOWN_MAX = 100; // characters of a value that a sentence may leave out

async function refuses(name, args, status, patterns, options = {}) {
    const [command, ...words] = [...(options.through ?? []), join(BIN, 'shoal'), ...args];
    const { code, error, out } = await runCommand(command, words, options);
    const said = (error + out).trim();
    const missing = patterns.filter((pattern) => !pattern.test(said));
    check(name, code === status && missing.length === 0 && said.split('\n').length <= 4,
          `status ${code}, said "${said.slice(0, 400)}"`);
}

// As a flag, in the environment and in a file, for the values of one key.
async function wrongValues(good, [key, values, hint]) {
    for (const value of values) {
        const shown = value.length > SHOWN_MAX || HIDDEN.includes(key) ? [] : [literal(value)];
        const patterns = [literal(key), hint, ...shown];
        await refuses(`${key} = "${value.slice(0, 40)}" is refused as a flag`,
                      ['node', ...good(key), `--${key}=${value}`], MISUSED, patterns);
    }
    if (key === 'config')
        return; // the variable is that of the file, and the sentence the same
    const variable = `SHOAL_${key.toUpperCase().replaceAll('-', '_')}`;
    await refuses(`${key} is refused in the environment`, ['node', ...good(key)], MISUSED,
                  [literal(key), literal(variable), hint], { env: { [variable]: values[0] } });
}

async function configuration() {
    const pool = await newPool('refusals', {
        chain: 'regtest', 'easiest-bits': '207fffff', 'anchor-header': '00'.repeat(72) +
            'ffff7f2000000000' });
    const good = (key) => Object.entries({ pool: pool.path, daemon: 'http://127.0.0.1:1',
                                           data: folder('refusals-data'), upnp: 0 })
        .filter(([name]) => name !== key).map(([name, value]) => `--${name}=${value}`);
    for (const row of WRONG_VALUES)
        await wrongValues(good, row);
    const help = (await shoal('help', 'config')).out;
    const keys = [...help.matchAll(/^ +--([a-z-]+)/gm)].map(([, key]) => key);
    const tried = [...WRONG_VALUES.map(([key]) => key), ...OPENED_LATER];
    checkEqual('every key that the help lists was tried', keys.sort().join(),
               tried.sort().join());
    await wrongFiles(good);
    await wrongArguments(pool, good);
}

async function wrongFiles(good) {
    const path = join(folder('refusals-ini'), 'shoal.ini');
    const files = [
        ['an unknown key', 'lissten = 1\n', [/lissten/, /:1/]],
        ['an unknown section', '[stratun]\nlisten = 127.0.0.1:1\n', [/stratun/]],
        ['a wrong value in a section', '[stratum]\n\nlisten = here\n',
         [/stratum-listen/, /here/, /:3/, /0\.0\.0\.0:3333/]],
        ['a line that is none', '[log]\nlevel\n', [/:2/]],
        ['a key twice', '[log]\nlevel = info\nlevel = warn\n', [/log-level/, /twice|second/]],
        ['bytes that are no text', '\xff\xfe\x00\x01\n'.repeat(10), [/shoal\.ini/]],
    ];
    for (const [name, text, patterns] of files) {
        writeFileSync(path, text, 'latin1');
        await refuses(`configuration file: ${name} is refused`,
                      ['node', ...good(''), '--config', path], MISUSED, patterns);
    }
    mkdirSync(join(folder('refusals-ini'), 'folder'), { recursive: true });
    await refuses('configuration file: a folder is refused',
                  ['node', ...good(''), '--config', folder('refusals-ini')], MISUSED,
                  [/config/, /refusals-ini/]);
}

async function wrongArguments(pool, good) {
    const port = await freePort();
    const cases = [
        ['an unknown command', ['mine'], MISUSED, [/mine/, /shoal help/]],
        ['an unknown flag', ['node', ...good(''), '--stratum-lissten=1'], MISUSED,
         [/stratum-lissten/, /stratum-listen/]],
        ['a flag without a value', ['node', ...good(''), '--log-level'], MISUSED, [/log-level/]],
        ['a word too many', ['node', ...good(''), 'please'], MISUSED, [/please/]],
        ['no pool', ['node', ...good('pool')], MISUSED, [/litecoin/, /shoal pool new/]],
        ['an unknown built-in pool', ['node', ...good('pool'), '--pool=dogecoin'], FAILED,
         [/dogecoin/, /bitcoin, bitcoincash, litecoin, testnet4/]],
        ['a flag twice', ['node', ...good(''), '--log-level=info', '--log-level=warn'], MISUSED,
         [/log-level/]],
        ['a pool file that is not there', ['node', ...good('pool'), '--pool=/nowhere/pool'],
         FAILED, [/pool/, /\/nowhere\/pool/, literal(strerror('ENOENT'))]],
        ['a data directory that cannot be made', ['node', ...good('data'), '--data=/proc/x/y'],
         FAILED, [/data/, /\/proc\/x\/y/, /writable/]],
        ['a node that knows no other one', ['node', ...good(''), '--peer-listen='], FAILED,
         [/seed/, /shoal dht/, /--first-node/]],
        ['nodes at two ports', ['node', ...good(''), '--first-node',
            `--peer-listen=127.0.0.1:${port},127.0.0.2:2`], FAILED,
         [/peer-listen/, literal(`ports ${port} and 2 `)]],
        ['a question without a node', ['status', '--data', folder('refusals-empty')], UNREACHED,
         [/refusals-empty/, /no node answers/]],
        ['a block that is none', ['block', 'xyz', '--data', folder('refusals-empty')], MISUSED,
         [/64 hex digits/]],
        ['pool without a word', ['pool'], MISUSED, [/new, upgrade, show, check or secret/]],
        ['pool secret with a word too many', ['pool', 'secret', '32'], MISUSED,
         [/unexpected argument/]],
        ['pool new without a file', ['pool', 'new'], MISUSED, [/FILE/]],
        ['pool new with an unknown key', ['pool', 'new', '--nonsense', '1', '-'], MISUSED,
         [/nonsense/]],
        ['pool new over a file that is there', ['pool', 'new', '--name', 'x', '--chain', 'regtest',
         '--easiest-bits', '207fffff', '--anchor-header', pool.anchor_header, pool.path], FAILED,
         [literal(pool.path), /exists/]],
        ['pool new with a hashrate that is none', ['pool', 'new', '--hashrate', 'fast', '-'],
         MISUSED, [/hashrate/, /fast/, /500T/]],
        ['pool new with a full node that is away', ['pool', 'new', '--name', 'x', '--chain',
         'regtest', '--easiest-bits', '207fffff', '--daemon', 'http://127.0.0.1:1', '-'], FAILED,
         [/connection refused/, /127\.0\.0\.1:1/]],
    ];
    const bare = await shoal();
    check('no command prints the commands and fails', bare.code === MISUSED &&
          /shoal COMMAND/.test(bare.out + bare.error));
    for (const [name, args, status, patterns] of cases)
        await refuses(`${name} is refused`, args, status, patterns);
    const locked = folder('refusals-locked');
    chmodSync(locked, 0o500);
    // Root may write everywhere: it goes without that right.
    const through = process.getuid() === 0 ? ['setpriv', '--bounding-set=-all'] : [];
    await refuses('a data directory of another user is refused',
                  ['node', ...good('data'), `--data=${locked}`], FAILED,
                  [/data/, literal(locked), literal(strerror('EACCES')), /sudo/], { through });
}

async function poolFiles() {
    const daemon = await Devchain.make('refusals-daemon', ['--bits', '207fffff']);
    await daemon.start();
    const pool = await newPool('to-break', { chain: 'devchain', daemon: daemon.url,
                                             'easiest-bits': '207fffff' });
    const rows = Object.entries(pool).filter(([key]) => !['path', 'id'].includes(key));
    const changed = (changes, [key, value]) => [key, key in changes ? changes[key] : value];
    const text = (changes) => rows.map((row) => changed(changes, row))
        .filter(([, value]) => value !== null)
        .map(([key, value]) => `${key} = ${value}\n`).join('');
    const path = join(folder('broken'), 'pool');
    const checkFile = async (name, content, patterns) => {
        writeFileSync(path, content, 'latin1');
        await refuses(`pool file: ${name} is refused`, ['pool', 'check', path], FAILED,
                      [literal(path), ...patterns]);
    };
    const wrong = {
        version: ['0', '4', 'one'], name: ['', 'Upper', 'x'.repeat(33), 'a b'],
        chain: ['bitcoim', '1'], link_spacing: ['0', '3601', '-1', '01', '+1', '1.0'],
        half_life: ['59', '86401'], easiest_bits: ['207FFFFF', '0x207fffff', '2100ffff', '00000000',
                                                   '01003456', '207ffff'],
        grains_per_link: ['0', '1001'], body_grains_max: ['0', '4001'], horizon: ['0', '2001'],
        inclusion_fee_bp: ['1001', 'x'], window_multiple: ['0', '1000000001'],
        window_blocks: ['0', '100001'], outputs: ['0', '1001', '99999999999999999999'],
        min_payout: ['0', '10000000001'], genesis_time: ['4294967296', ''],
        anchor_height: ['1', '2015'], anchor_prev_time: ['1'],
        anchor_header: ['00', pool.anchor_header.slice(2), `${pool.anchor_header}00`,
                        pool.anchor_header.toUpperCase(), 'zz'.repeat(80), '00'.repeat(80)],
        aux_chain: ['gold', 'dogecoin'], // devchain has another proof of work
    };
    for (const [key, values] of Object.entries(wrong))
        for (const value of values)
            await checkFile(`${key} = ${value.slice(0, 24)}`, text({ [key]: value }),
                            [literal(key)]);
    checkEqual('every key of a pool file was tried', Object.keys(wrong).sort().join(),
               rows.map(([key]) => key).sort().join());
    await checkFile('aux_chain in version 1', text({ version: '1' }), [/aux_chain/, /version = 2/]);
    await otherBreaks(checkFile, text, pool, path);
    await refuses('pool upgrade of a pool that has version 3 is refused',
                  ['pool', 'upgrade', pool.path, `${path}-new`, '--daemon', daemon.url], FAILED,
                  [literal(pool.path), /already uses version 3/]);
}

async function otherBreaks(checkFile, text, pool, path) {
    for (const key of ['name', 'chain', 'easiest_bits', 'genesis_time', 'anchor_height',
                       'anchor_header'])
        await checkFile(`no ${key}`, text({ [key]: null }), [literal(key), /missing/]);
    await checkFile('a key twice', `${text({})}outputs = 48\n`, [/outputs/, /:\d+/]);
    await checkFile('an unknown key', `${text({})}colour = red\n`, [/colour/]);
    await checkFile('a line without =', `${text({})}outputs\n`, [/:\d+/]);
    await checkFile('an empty file', '', [/missing/]);
    await checkFile('a file of zeros', '\0'.repeat(5000), []);
    await checkFile('a file cut off', text({}).slice(0, -40), []);
    await checkFile('a huge file', `# ${'x'.repeat(200000)}\n${text({})}`, []);
    await refuses('pool file: a folder is refused', ['pool', 'check', folder('broken')], FAILED,
                  [literal(strerror('EISDIR'))]);
    await refuses('pool file: none is refused', ['pool', 'check', '/nowhere/pool'], FAILED,
                  [literal(strerror('ENOENT'))]);
    // And what is not broken, written in other ways, is the same pool.
    writeFileSync(path, text({}).split('\n').reverse().join('\r\n').replaceAll(' = ', '\t=  ')
        .replace('\r\n', '\r\n  # a comment = 1\r\n\r\n'));
    const same = await shoal('pool', 'check', path);
    checkEqual('a pool file in another order and form has the same id', same.out.trim(), pool.id);
}

// `good` starts a node, which has just failed because of the address `taken`.
async function savedFailure(good, taken, free) {
    const data = good[good.indexOf('--data') + 1], file = join(folder('port-file'), 'shoal.conf');
    const status = async (...flags) => (await shoal('status', '--data', data, ...flags)).error;
    check('the status has the reason, the key and its place',
          /could not start: stratum-listen: .*in use.*flag --stratum-listen/.test(await status()),
          await status());
    const { out: report } = await shoal('report', '--data', data);
    check('so has the fault report, without path and address',
          /failed_start: stratum-listen: .*in use/.test(report) && !report.includes(data) &&
          !report.includes(taken), report);
    writeFileSync(file, 'coin-price = 61234 or 5\n');
    const broken = await shoal('report', '--config', file);
    check('a wrong setting is reported without its value',
          broken.code === 0 && /configuration_error: .*coin-price/.test(broken.out) &&
          !(broken.out + broken.error).includes('61234'), broken.out);
    writeFileSync(file, `data = ${data}-new\n`);
    check('so is the failure of a first start',
          /reason: pool: /.test((await shoal('report', '--config', file)).out));
    const start = [...good, '--rendezvous=0', '--peer-listen=', '--stratum-listen', free];
    const node = new Process('port-node', join(BIN, 'shoal'), start);
    await waitFor('the node', WAIT_S, async () => await status() === '');
    checkEqual('a second start beside it fails', (await shoal(...start)).code, FAILED);
    await node.kill();
    check('no reason stays after a good start', !/could not start/.test(await status()));
    writeFileSync(file, `setup = 1\nupnp = 0\nrendezvous = 0\nhttp-listen = ${taken}\n`);
    check('without a reason, the status names the log',
          /journalctl/.test(await status('--config', file)));
    await shoal('node', '--config', file, '--data', data);
    check('the setup saves its reason, too',
          (await status()).includes(`; set http-listen in ${file}`), await status());
    const disk = SmallDisk.make('read-only', 1);
    if (disk.problem !== '') {
        skip('a read-only disk', disk.problem);
        return;
    }
    await runCommand('mount', ['-o', 'remount,ro', disk.path]);
    for (const path of [disk.path, join(disk.path, 'new')])
        await refuses('a read-only disk is refused', ['node', '--config', file, '--data', path],
                      FAILED, [literal(`ReadWritePaths=${path}`)]);
    disk.remove();
}

// The store is a FIFO, so a program that has taken its lock waits for it as for a slow disk.
async function slowStart(good) {
    const data = folder('slow-data'), lock = join(data, 'chain/store.lock');
    mkdirSync(join(data, 'chain'));
    await runCommand('mkfifo', [join(data, 'chain/store.mdb')]);
    const isStarting = async () => {
        const status = await shoal('status', '--data', data);
        checkEqual('the status is that of no running node', status.code, UNREACHED);
        return /is starting/.test(status.error);
    };
    const hang = async (name, words) => {
        const program = new Process(name, join(BIN, 'shoal'), [...words, '--data', data]);
        await waitFor('the lock of the store', WAIT_S, () =>
            existsSync(lock) && Number(readFileSync(lock, 'utf8')) === program.child.pid);
        return program;
    };
    const start = good.filter((word, i) => word !== '--data' && good[i - 1] !== '--data');
    const node = await hang('slow-node', [...start, '--rendezvous=0', '--peer-listen=']);
    check('a node that reads its store is starting', await isStarting());
    await node.kill();
    check('a killed node is not starting', !await isStarting());
    const backup = await hang('slow-backup', ['backup', join(folder('slow-backup'), 'copy')]);
    check('a backup is no starting node', !await isStarting());
    await backup.kill();
}

// As a start script or a monitor may run the program.
async function closedDescriptors(good, port) {
    const closed = (...args) =>
        ['-c', 'exec "$@" <&- >&- 2>&-', 'sh', join(BIN, 'shoal'), ...args];
    const data = folder('port-data');
    const flags = ['--peer-listen=', `--stratum-listen=127.0.0.1:${port}`];
    const node = new Process('closed', 'sh', closed(...good, ...flags));
    await waitFor('a command without descriptors to succeed', WAIT_S, async () =>
        (await runCommand('sh', closed('new-block', KEY, '--data', data))).code === 0);
    checkEqual('lost output fails', (await runCommand('sh', closed('version'))).code, FAILED);
    checkEqual('a node without descriptors stops cleanly', (await node.stop()).code, 0);
}

async function ports() {
    const port = await freePort();
    const daemon = await Devchain.make('refusals-port', ['--bits', '207fffff']);
    await daemon.start();
    const pool = await newPool('port', { chain: 'devchain', daemon: daemon.url,
                                         'easiest-bits': '207fffff' });
    const good = ['node', '--pool', pool.path, '--data', folder('port-data'), '--daemon',
                  daemon.url, '--http-listen=', '--first-node', '--log-level=error', '--upnp=0'];
    await refuses('a Stratum port that is in use is refused',
                  [...good, '--peer-listen=', '--stratum-listen', `127.0.0.1:${daemon.port}`],
                  FAILED, [literal(`127.0.0.1:${daemon.port}`), /port is in use/]);
    await savedFailure(good, `127.0.0.1:${daemon.port}`, `127.0.0.1:${port}`);
    await slowStart(good);
    await closedDescriptors(good, port);
    await refuses('an address of another machine is refused',
                  [...good, '--peer-listen=', '--stratum-listen', `192.0.2.1:${port}`],
                  FAILED, [literal(`192.0.2.1:${port}`), /does not have the address/]);
    await refuses('a port for nodes that is in use is refused',
                  [...good, '--peer-listen', `127.0.0.1:${daemon.port}`, '--stratum-listen',
                   `127.0.0.1:${port}`],
                  FAILED, [/peer-listen/, literal(`127.0.0.1:${daemon.port}`), /port is in use/]);
    await refuses('an address of another machine is refused for nodes',
                  [...good, '--peer-listen', `192.0.2.1:${port}`, '--stratum-listen',
                   `127.0.0.1:${port}`],
                  FAILED, [/peer-listen/, literal(`192.0.2.1:${port}`),
                           /does not have the address/]);
}

// A pool from half a chain would keep an anchor of years ago.
async function syncingDaemon() {
    const result = { chain: 'main', blocks: 300000, initialblockdownload: true };
    const authorization = `Basic ${Buffer.from('ana:hush').toString('base64')}`;
    const daemon = createServer((request, response) => {
        response.statusCode = request.headers.authorization === authorization ? 200 : 401;
        request.resume().on('end', () => response.end(JSON.stringify({ id: 1, result })));
    });
    await new Promise((resolve) => daemon.listen(0, '127.0.0.1', resolve));
    const url = `http://127.0.0.1:${daemon.address().port}`;
    await refuses('pool new with a full node that still syncs is refused', ['pool', 'new', '--name',
        'x', '--chain', 'bitcoin', '--hashrate', '1T', '--daemon', url, '-'], FAILED,
                  [/still downloads the chain/, /300000/, /wait/],
                  { env: { SHOAL_DAEMON_USER: 'ana', SHOAL_DAEMON_PASSWORD: 'hush' } });
    daemon.close();
    daemon.closeAllConnections();
}

await script('refusals', async () => {
    await Promise.all([part('configuration', configuration), part('pool files', poolFiles),
                       part('ports', ports), part('a full node that syncs', syncingDaemon)]);
});
