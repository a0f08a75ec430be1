// The requests of width.mjs. The program's help and its openapi.json say which commands and routes
// exist. One that has no entry here runs without arguments, and the benchmark fails if that fails.
//
// An entry is a list of variants. A variant is the text after the name, or an object with that text
// as `more`, and with these members:
// - body, input: of the request, or of the command.
// - before: prepares each run. It gets the node and a new name; its result is {made}.
// - status: the node refuses the request, for example because a flag sets that key.
// - isInTerminal, isOfOwnSession: it needs a terminal, or is sent by the client of `before`.
// - isLast: it sends the miners away, so it runs once, after all others.
// {round} is the number of the run and {fresh} that new name. Other names in braces are values of
// the node (width_node.mjs).
import { PASSWORD } from './width_node.mjs';

const STRANGER = '192.0.2.7'; // is only banned and awaited
// The node keeps the sums of payments for the next equal request, so each run names another year.
const UNSUMMED = 'until=21{round}0';
const PAID = 'sum=paid&since=2020'; // all payments
const withAccount = { before: (wide, fresh) => wide.addAccount(fresh) };
const after = (words) => ({ before: (wide) => wide.ask(words) });
const made = (path, body) => ({ before: async (wide, fresh) =>
    (await wide.client.post(path, body(wide, fresh))).document.id });
const tested = (body, status) => [{ body: { mode: 'test', ...body }, status }];

// Returns the name of the worker.
async function disconnectOne(wide) {
    const { document } = await wide.client.get(`miners?limit=1&address=${wide.values.address}`);
    await wide.client.post(`miners/${document.miners[0].session}/disconnect`);
    return document.miners[0].worker;
}

export const NOT_MEASURED = {
    'GET /events': 'a stream without an end: web_bench',
    'POST /pairs/add': 'one put, whatever the number of miners',
    'POST /pairs/remove': 'two reads and one put, whatever the number of miners',
    'shoal pair': 'the work of POST /pairs/add or /pairs/remove',
    'POST /restore': 'the work of `shoal restore`, and then a start',
    'POST /upgrade': 'replaces the process: upgrade_bench',
    'shoal upgrade': 'replaces the process: upgrade_bench',
};

const COMMANDS = {
    config: ['--pool {folder}/pool'],
    pool: ['show {folder}/pool'],
    backup: ['{folder}/backup{round}'],
    restore: ['{folder}/backup{round} --data {folder}/restored{round}'],
    authority: ['new {folder}/key{round}'],
    certificate: ['request'],
    top: [{ input: 'q', isInTerminal: true }],
    miners: ['', '{worker}'],
    address: ['{address}'],
    workers: ['', '{worker}'],
    payouts: ['', '{address}', '{address} --csv', '--csv', '--csv --all'],
    statement: ['{address} --sum 1', '{address} --sum 1 --csv', '{address} --from 2020'],
    events: ['', '--json'],
    block: ['{block}'],
    evidence: ['{block}'],
    invite: ['--address 127.0.0.1'],
    ban: [`${STRANGER} --miners`],
    unban: [{ ...after(`ban ${STRANGER} --miners`), more: `${STRANGER} --miners` }],
    disconnect: ['rig1{round}'],
    forget: [{ before: disconnectOne, more: '{made}' }],
    'reset-best': ['{address} --yes'],
    record: [STRANGER],
    'log-level': ['warn'],
    drain: [{ isLast: true }],
    undrain: [{ isLast: true }],
    'first-node': ['on'],
    'new-block': ['{block}'],
    account: ['list'],
    token: ['list'],
    completion: ['bash'],
};

const ROUTES = {
    'GET /activity': ['', '?miners=own', '?address={address}'],
    'GET /addresses': ['', '?miners=own'],
    'GET /addresses/{address}/payments': ['', `?${UNSUMMED}`, `?by=day&${UNSUMMED}`],
    'GET /addresses/{address}/payments/file': ['?since={lastYear}'], // all would exceed its limit
    'GET /addresses/{address}/statement': ['?sum=1', `?${PAID}`],
    'GET /addresses/{address}/statement.csv': ['?sum=1', `?${PAID}`],
    'GET /connect': ['?address={address}'],
    'GET /hashrate': ['', '?span=week'],
    'GET /invitation': ['?address=127.0.0.1'],
    'GET /milestones': ['', '?address={address}'],
    'GET /miners': ['', '?address={address}'],
    'GET /own-payments': ['', `?${UNSUMMED}`, `?by=day&${UNSUMMED}`],
    'GET /payments': ['', '?miners=all', '?miners=own', '?address={address}'],
    'GET /shares': ['', '?address={address}'],
    'GET /standings': ['', '?period=all&address={address}', '?kind=best_share', '?kind=streak'],
    'GET /workers': ['', '?sort=name', '?sort=hashrate', '?search=rig1', '?address={address}'],
    'GET /workers/{address}': ['?name={worker}'],
    'POST /accounts': [{ body: { name: '{fresh}', role: 'viewer', password: PASSWORD } }],
    'DELETE /accounts/{name}': [withAccount],
    'PUT /accounts/{name}/password': [{ ...withAccount, body: { password: `${PASSWORD}!` } }],
    'POST /accounts/{name}/totp': [{ ...withAccount, body: {} }],
    'DELETE /accounts/{name}/totp': [{ ...withAccount, status: 404 }],
    'POST /drain': [{ isLast: true }],
    'POST /undrain': [{ isLast: true }],
    'POST /first-node': [{ body: { state: 'on' } }],
    'POST /miners/{session}/disconnect': [{ before: async (wide) =>
        (await wide.client.get('miners?limit=1&from=2')).document.miners[0].session }],
    'POST /workers/remove':
        [{ before: disconnectOne, body: { address: '{address}', name: '{made}' } }],
    'POST /notifications/add': [{ body: { url: '{hook}/{fresh}' } }],
    'POST /notifications/{id}/remove':
        [made('notifications/add', (wide, fresh) => ({ url: `${wide.values.hook}/${fresh}` }))],
    'DELETE /session': [{ before: (wide) => wide.signIn(), isOfOwnSession: true }],
    'POST /log-level': [{ body: { level: 'warn' } }],
    'POST /miners/ban': [{ body: { address: STRANGER } }],
    'POST /miners/unban': [{ ...after(`ban ${STRANGER} --miners`), body: { address: STRANGER } }],
    'POST /miners/record': [{ body: { device: STRANGER } }],
    'POST /peers/ban': [{ body: { address: STRANGER } }],
    'POST /peers/unban': [{ ...after(`ban ${STRANGER}`), body: { address: STRANGER } }],
    'POST /session': [{ body: { name: 'ada', password: PASSWORD } }],
    'POST /tokens': [{ body: { label: 'x', role: 'viewer' } }],
    'DELETE /tokens/{id}': [made('tokens', (_, label) => ({ label, role: 'viewer' }))],
    'POST /workers/reset-best': [{ body: { address: '{address}' } }],
    'POST /settings/aux-daemon': tested({ place: 'none' }, 409),
    'POST /settings/daemon': tested({ place: 'none' }, 409),
    'POST /settings/fall-back': tested({ urls: '' }),
    'POST /settings/hosts': tested({ http_hosts: 'node.example' }),
    'POST /settings/pool': [{ // the node finds that the seed is itself
        body: { mode: 'test', invitation: '{made}' }, status: 400, before: async (wide) =>
            (await wide.client.get('invitation?address=127.0.0.1')).document.invitation }],
    'POST /settings/ports': tested({ peer_public: '' }),
    'POST /settings/prices': tested({ coin_price: '1' }),
    'POST /settings/proxy': tested({ use: '0' }),
    'POST /settings/seeds': tested({ seeds: '' }),
    'POST /settings/templates': tested({ lend: '0' }),
    'POST /settings/tried-devices': tested({ agents: 'rig' }),
    'POST /settings/public': tested({ public: '0' }),
};

// The values of parameters in paths, other than those of the same name.
const PLACES = {
    '/blocks/{id}': '/blocks/{block}', '/links/{id}': '/links/{link}', '{hash}': '{block}',
    '/shares/{id}': '/shares/{link}', '/teams/{name}': '/teams/{team}', '{name}': '{made}',
    '{id}/test': '{receiver}/test', '{id}': '{made}', '{session}': '{made}',
};
// Programs ask these too, but they are not in openapi.json.
const OUTSIDE_API = ['/metrics', '/metrics/workers', '/healthz', '/readyz', '/livez'];

function variantsOf(key, separator, entry = ['']) {
    return entry.map((each) => (typeof each === 'string' ? { more: each } : { more: '', ...each }))
        .map((each) => ({ ...each, key, name: `${key}${separator}${each.more}`.trim() }));
}

/** @param {string} help - The output of `shoal help --all`. */
export function listRequests(help, openapi) {
    const commands = [...help.split(/^Topics/m)[0].matchAll(/^ {2}([a-z][\w-]*) /gm)]
        .flatMap(([, command]) => variantsOf(`shoal ${command}`, ' ', COMMANDS[command])
            .map((each) => ({ ...each, words: `${command} ${each.more}`.trim() })));
    const routes = Object.entries(openapi.paths).flatMap(([path, methods]) => {
        const filled = Object.entries(PLACES).reduce((text, pair) => text.replace(...pair), path);
        return Object.keys(methods).map((method) => method.toUpperCase()).flatMap((method) =>
            variantsOf(`${method} ${path}`, '', ROUTES[`${method} ${path}`])
                .map((each) => ({ ...each, method, path: `/api/v1${filled}${each.more}` })));
    });
    const others = OUTSIDE_API.map((path) => ({ name: `GET ${path}`, method: 'GET', path }));
    return [...others, ...routes, ...commands].filter(({ key }) => !(key in NOT_MEASURED));
}
