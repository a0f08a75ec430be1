// The dashboard as people reach it: behind a real nginx with its usual settings, below a path, and
// from the addresses of Tailscale. Runs in a network of its own, which has those addresses.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { WatchedPage, plainPage, withBrowser } from '../lib/browser.mjs';
import { makeCertificate } from '../lib/certificate.mjs';
import { WAIT_S, check, checkEqual, part, script, skip, waitFor, within } from '../lib/checks.mjs';
import { Scene } from '../lib/devchain_scene.mjs';
import { enterOwnNetwork } from '../lib/netns.mjs';
import { BIN, Process, findProgram, folder } from '../lib/processes.mjs';
import { ask } from '../lib/raw_http.mjs';
import { shoal } from '../lib/shoal.mjs';

const NGINX = findProgram('nginx');
const SHOAL = join(BIN, 'shoal');
const [NODE_PORT, SETUP_PORT, FOREIGN_PORT, TUNNEL_PORT] = [8080, 8081, 8090, 9090];
const ACCOUNT = { name: 'ada', password: 'a long enough password' };
const SETUP_CODE = 'ABCD2345';
const TO_NODE = `proxy_pass http://127.0.0.1:${NODE_PORT}/;`;
// Like "tailscale serve --set-path": passes on /shoal without a redirect to /shoal/.
const withoutRedirect = (port) => `location /shoal { rewrite ^/shoal/?(.*) /$1 break;
    proxy_pass http://127.0.0.1:${port}; proxy_set_header Host $http_host; }`;
const PROXIES = [
    { what: 'default settings', url: 'http://nas.fritz.box:8001/shoal/',
      settings: `location /shoal/ { ${TO_NODE} }` },
    { what: 'Host $host', url: 'http://nas.lan:8002/',
      settings: `location / { ${TO_NODE} proxy_set_header Host $host; }` },
    { what: 'proxy_params of Debian', url: 'http://nas.local:8003/apps/shoal/',
      settings: `location /apps/shoal/ { ${TO_NODE} include /etc/nginx/proxy_params; }` },
    { what: 'TLS', url: 'https://pool.example.org:8004/shoal/',
      settings: `location /shoal/ { ${TO_NODE} proxy_set_header Host $host; }` },
    { what: 'no trailing slash', url: 'https://nas.tail1234.ts.net:8005/shoal',
      settings: withoutRedirect(NODE_PORT) },
];
const SETUP_PROXY = { url: 'http://nas.home:8006/shoal/',
                      settings: `location /shoal/ {
                          proxy_pass http://127.0.0.1:${SETUP_PORT}/; }` };
const FOREIGN = { url: `http://nas.lan:${FOREIGN_PORT}/`,
                  settings: 'location / { default_type text/html; return 200 "<p>Other app"; }' };
const SERVERS = [...PROXIES, SETUP_PROXY, FOREIGN];

async function startNginx() {
    const files = folder('nginx');
    const [cert, key, config] =
        ['cert.pem', 'key.pem', 'nginx.conf'].map((one) => join(files, one));
    makeCertificate(cert, key, 'proxy');
    const servers = SERVERS.map(({ url, settings }) => `server {
        listen 127.0.0.1:${new URL(url).port} ${url.startsWith('https') ? 'ssl' : ''};
        ${settings} }`);
    writeFileSync(config, `daemon off; master_process off; user root; pid "${files}/pid"; events {}
        http { access_log off; ssl_certificate "${cert}"; ssl_certificate_key "${key}";
        ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi']
        .map((kind) => `${kind}_temp_path "${files}/${kind}";`).join(' ')}
        ${servers.join('\n')} }`);
    new Process('nginx', NGINX, ['-e', 'stderr', '-c', config]);
    await waitFor('nginx', WAIT_S, async () => (await ask({ port: FOREIGN_PORT }))?.status === 200);
}

async function signIn(watched) {
    await watched.goTo('settings');
    await watched.page.fill('#session [name="name"]', ACCOUNT.name);
    await watched.page.fill('#session [name="password"]', ACCOUNT.password);
    const answered = watched.page.waitForResponse((one) => one.request().method() === 'POST');
    await watched.page.locator('#session').getByRole('button', { name: 'Sign in' }).click();
    return answered;
}

async function judgeProxy(browser, { what, url }) {
    const base = new URL(url.replace(/\/?$/, '/'));
    const watched = await WatchedPage.open(browser, url, { ignoreHTTPSErrors: true });
    const { page } = watched;
    await page.waitForURL(base.href);
    await watched.waitUntilAt('');
    if (url !== base.href) { // the first page has requested its files outside
        watched.problems.length = 0;
        watched.bytes.clear();
        await page.reload();
        await watched.waitUntilAt('');
    }
    // A proxy that buffers would hold the first event back for kilobytes.
    const waitedMs = await within(WAIT_S, 'an event', page.evaluate(() => new Promise((done) => {
        const began = Date.now();
        new globalThis.EventSource('api/v1/events?kinds=status').addEventListener('status', () =>
            done(Date.now() - began));
    })));
    check(`${what}: events arrive at once`, waitedMs < 8000, `${waitedMs} ms`);
    checkEqual(`${what}: signing in works`, (await signIn(watched)).status(), 200);
    await page.getByRole('button', { name: 'Sign out' }).waitFor();
    const [{ path, secure }] = await watched.context.cookies();
    checkEqual(`${what}: the cookie is for this path and scheme`, `${path} ${secure}`,
               `${base.pathname} ${base.protocol === 'https:'}`);
    await page.getByRole('button', { name: 'Sign out' }).click();
    await page.locator('#session [name="name"]').waitFor();
    checkEqual(`${what}: signing out removes it`, (await watched.context.cookies()).length, 0);
    const server = await page.evaluate(async () => {
        const answer = await fetch('api/v1/openapi.json');
        return new URL((await answer.json()).servers.at(-1).url, answer.url).href;
    });
    checkEqual(`${what}: the OpenAPI document names the API`, server, `${base.href}api/v1`);
    const outside = [...watched.bytes.keys()].filter((one) => !one.startsWith(base.pathname));
    checkEqual(`${what}: no request leaves the path`, outside.join(), '');
    watched.judgeQuiet(what, /Cross-Origin-Opener-Policy/); // which needs TLS
    await watched.close();
}

// Another program on the same host, whose origin differs from the dashboard's in the port only.
async function judgeForeignPage(browser, node) {
    const page = await plainPage(browser);
    await page.goto(FOREIGN.url);
    const signIns = async () =>
        (await shoal('audit', '--data', node.data)).out.split('session/').length;
    const before = await signIns();
    await page.evaluate(async ({ url, body }) => {
        const headers = { 'Content-Type': 'application/json', 'X-Shoal-Base': '/' };
        for (const mode of ['cors', 'no-cors'])
            await fetch(url, { method: 'POST', mode, headers, body }).catch(() => null);
    }, { url: `${PROXIES[1].url}api/v1/session`, body: JSON.stringify(ACCOUNT) });
    check('a page at another port cannot sign in', before > 1 && await signIns() === before);
    await page.close();
}

// The default settings hide the name from the node, except in requests that change it.
async function judgeForeignName(browser) {
    const watched = await WatchedPage.open(browser, 'http://evil.example:8001/shoal/');
    checkEqual('a foreign name for the proxy cannot sign in',
               (await signIn(watched)).status(), 403);
    await watched.waitForText('#session', 'evil.example');
    await watched.close();
}

// Like "ssh -L". Another machine of the browser's network can point nas.local to 127.0.0.1.
async function judgeTunnel(browser) {
    const tunnel = createServer((near) => {
        const far = connect(NODE_PORT, '127.0.0.1').on('error', () => near.destroy());
        near.on('error', () => far.destroy()).pipe(far).pipe(near);
    }).listen(TUNNEL_PORT, '127.0.0.1');
    const page = await plainPage(browser);
    for (const [host, status] of [['127.0.0.1', 200], ['nas.local', 403]]) {
        const answer = await page.goto(`http://${host}:${TUNNEL_PORT}/api/v1/status`);
        checkEqual(`${host} through a tunnel`, answer.status(), status);
    }
    await page.close();
    tunnel.close();
}

async function judgeSetup(browser) {
    const node = new Process('setup', SHOAL, ['node', '--setup', '--upnp=0', '--rendezvous=0',
        `--data=${folder('setup-data')}`, `--http-listen=127.0.0.1:${SETUP_PORT}`,
        `--setup-code=${SETUP_CODE}`], { isTested: true });
    await waitFor('the page', WAIT_S, () => node.log().includes('setup-code'));
    const watched = await WatchedPage.open(browser, SETUP_PROXY.url);
    await watched.page.fill('#code', SETUP_CODE);
    const answered = watched.page.waitForResponse((one) => one.request().method() === 'POST');
    await watched.page.click('#code-form .button');
    checkEqual('the first start accepts its code', (await answered).status(), 200);
    await watched.close();
}

function answerFor(localAddress, host) {
    return new Promise((done, fail) => {
        get({ host, port: NODE_PORT, localAddress, path: '/api/v1/status' }, async (answer) =>
            done({ status: answer.statusCode, text: (await answer.toArray()).join('') }))
            .on('error', fail);
    });
}

async function judgeTailscale() {
    const ip = (line) => execFileSync('ip', line.split(' '));
    ip('link add tailscale0 type veth peer name wan0');
    for (const [device, address] of [['tailscale0', '100.101.0.1'], ['wan0', '100.72.0.1'],
                                     ['wan0', '192.168.77.1'], ['lo', '100.90.0.2']]) {
        ip(`address add ${address}/32 dev ${device}`);
        ip(`link set ${device} up`);
    }
    checkEqual('a client of Tailscale is served',
               (await answerFor('100.90.0.2', '100.101.0.1')).status, 200);
    for (const own of ['100.72.0.1', '192.168.77.1']) {
        const { status, text } = await answerFor('100.90.0.2', own);
        check(`another customer of the provider is refused at ${own}, with the remedy`,
              status === 403 && text.includes('100.90.0.2') && text.includes('http-plain'), text);
    }
}

const problem = NGINX !== undefined ? await enterOwnNetwork(import.meta.filename)
    : 'needs node/packaging/install-packages proxy';
await script('proxies', async () => {
    if (problem !== '') {
        skip('proxies', problem);
        return;
    }
    execFileSync('ip', ['link', 'set', 'lo', 'up']);
    const { node } = await Scene.begin('proxies', {
        'http-listen': `0.0.0.0:${NODE_PORT}`, 'http-host': 'pool.example.org', rendezvous: 0 });
    execFileSync(SHOAL, ['account', 'add', ACCOUNT.name, '--role', 'admin', '--data', node.data],
                 { input: ACCOUNT.password });
    await startNginx();
    const names = ['evil.example', ...SERVERS.map(({ url }) => new URL(url).hostname)];
    await withBrowser(async (browser) => {
        for (const proxy of PROXIES)
            await part(proxy.what, () => judgeProxy(browser, proxy));
        await part('a foreign page', () => judgeForeignPage(browser, node));
        await part('a foreign name', () => judgeForeignName(browser));
        await part('a tunnel', () => judgeTunnel(browser));
        await part('the first start', () => judgeSetup(browser));
    }, Object.fromEntries(names.map((name) => [name, '127.0.0.1'])));
    await part('Tailscale', judgeTailscale); // last, because new interfaces disturb the browser
});
