// A build without D3 and qrcode-generator: what CMake reports, and what the pages show. A project
// of node/web/scripts.cmake alone makes the two modules, and the browser gets them in place of the
// node's, so that no second program is compiled.
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { shoalWithInput } from './lib/api_client.mjs';
import { WatchedPage, withBrowser } from './lib/browser.mjs';
import { check, checkEqual, part, script } from './lib/checks.mjs';
import { Scene } from './lib/devchain_scene.mjs';
import { TOP, folder, runCommand } from './lib/processes.mjs';
import { signIn } from './lib/settings_steps.mjs';

const PASSWORD = 'a long enough password';
const SOURCE = folder("ada's project");
const BUILD = join(SOURCE, 'build');
const PROJECT = `cmake_minimum_required(VERSION 4.4)
project(scripts NONE)
include("${join(TOP, 'node/web/scripts.cmake')}")
`;

function configure(build, ...flags) {
    return runCommand('cmake', ['-G', 'Ninja', '-S', SOURCE, '-B', build, ...flags,
                                `-DSHOAL_D3_PATH=${SOURCE}`, `-DSHOAL_QRCODE_PATH=${SOURCE}`]);
}

/** @returns {Promise<string[]>} the arguments of the advised command, as a shell splits them */
async function buildWithout() {
    writeFileSync(join(SOURCE, 'CMakeLists.txt'), PROJECT);
    const refused = await configure(join(SOURCE, 'package'), '-DSHOAL_REQUIRE_SCRIPTS=ON');
    check('a package is refused', refused.code !== 0 && refused.error.includes('npm install'));
    const { code, error } = await configure(BUILD);
    const commands = error.match(/(?<=^ +npm ).*/gm) ?? [];
    check('another build warns with one command', code === 0 && commands.length === 1, error);
    checkEqual('and succeeds', (await runCommand('cmake', ['--build', BUILD])).code, 0);
    return (await runCommand('sh', ['-c', `printf '%s\\n' ${commands[0]}`])).out.trim().split('\n');
}

/**
 * Stands in for npm, with scripts that define their globals as the real ones do.
 * @param {string[]} words
 */
async function judgeNextBuild(words) {
    const [prefix, ...packages] = words.slice(1).filter((word) => !word.startsWith('--'));
    check('each package has an exact version',
          packages.every((each) => /@\d+\.\d+\.\d+$/.test(each)));
    for (const each of packages) {
        const [name] = each.split('@');
        const home = join(prefix, 'node_modules', name);
        mkdirSync(join(home, 'dist'), { recursive: true });
        if (name.startsWith('d3-'))
            writeFileSync(join(home, `dist/${name}.min.js`), `(this.d3 ??= []).push('${each}');`);
        else
            writeFileSync(join(home, 'qrcode.js'), `var qrcode = '${each}';`);
    }
    await runCommand('cmake', ['--build', BUILD]);
    const modules =
        await Promise.all(['d3.js', 'qrcode.js'].map((name) => import(join(BUILD, name))));
    checkEqual('the next build runs all scripts in order',
               modules.map((each) => each.default).join(), packages.join());
}

async function judgeLooks(watched, name) {
    for (const width of [360, 1280]) {
        await watched.resize(width);
        await watched.judgeLayout(`${name} at ${width} px`);
        if (process.env.E2E_SHOTS !== undefined)
            await watched.page.screenshot({ fullPage: true,
                path: join(process.env.E2E_SHOTS, `no-scripts-${name}-${width}.png`) });
    }
    checkEqual(`${name}: no empty picture`,
               await watched.page.locator('.chart-plot, .qr-code').count(), 0);
    watched.judgeQuiet(name);
}

async function judgeLongTable(watched) {
    const hour = (now) => Array.from({ length: 30 }, (_, i) => [now - 300 + 10 * i, 1e12, 3, 0]);
    const lengthen = ({ history, now }) => history?.hour && (history.hour = hour(now));
    await watched.whileChanged(lengthen, async () => {
        await watched.goTo('');
        await watched.waitForText('.chart', 'Show 26 more');
        await judgeLooks(watched, 'folded');
        await watched.page.click('.chart .more');
        checkEqual('a long table unfolds',
                   await watched.page.locator('.chart tbody tr').count(), 30);
    });
}

async function judgePages(browser) {
    const scene = await Scene.begin('no-scripts');
    await scene.mine([await scene.connect('ana', 'p2wpkh')], 8);
    const watched = await WatchedPage.open(browser, scene.url, { route: [/\/(d3|qrcode)\.js$/,
        (routed) => routed.fulfill({ path: join(BUILD, basename(routed.request().url())) })] });
    const miner = `miner/${scene.address('p2wpkh')}`;
    const pages = { overview: '', pool: 'pool', miner, worker: `${miner}/ana` };
    for (const [name, path] of Object.entries(pages)) {
        await watched.goTo(path);
        await watched.waitForText('.chart details[open] tbody', 'H/s');
        await judgeLooks(watched, name);
    }
    shoalWithInput(`${PASSWORD}\n`, 'account', 'add', 'ada', '--role', 'admin',
                   '--data', scene.node.data);
    await watched.goTo('settings');
    await signIn(watched, 'ada', PASSWORD);
    await watched.goTo('peers');
    await watched.page.fill('#invitation [name="address"]', '127.0.0.1');
    await watched.page.press('#invitation [name="address"]', 'Enter');
    await watched.waitForText('#invitation-text', 'shoal1');
    await judgeLooks(watched, 'invitation');
    await judgeLongTable(watched);
    const { commit } = await scene.node.ask('status');
    check('the foot names the build', (await watched.text('.foot')).includes(commit.slice(0, 8)));
    await watched.close();
}

await script('no_scripts', async () => {
    const words = await buildWithout();
    await part('pages', () => withBrowser(judgePages));
    await part('after the command', () => judgeNextBuild(words));
});
