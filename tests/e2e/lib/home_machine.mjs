// The Linux machine of a home: a real systemd (systemd.mjs) that runs the files of the package, on
// a cable to the script's own network (routers.mjs), which has the router and the devices.
//
// With MACHINES, the folder of tests/package/release, the files are those of its package. Otherwise
// the build is installed by the rules that fill the package.
import { copyFileSync, readFileSync } from 'node:fs';
import { machine as ownProcessor } from 'node:os';
import { dirname, join } from 'node:path';
import { WatchedPage } from './browser.mjs';
import { WAIT_S, waitFor } from './checks.mjs';
import { readClipboard } from './connect.mjs';
import { BIN, folder } from './processes.mjs';
import { ip, run } from './routers.mjs';
import { ADMIN_PASSWORD, PHONE, enterCode } from './setup.mjs';

export const ROUTER = '192.168.1.1';
export const FIRST_ADDRESS = '192.168.1.20';

const DOWNLOADS = 'var/tmp';

export class HomeMachine {
    bootsCount = 0;

    /** @param {import('./systemd.mjs').Systemd} systemd
     *  @param {string} dht HOST:PORT in the script's network
     *  @param {string[]} settings more of the node's environment */
    static async install(systemd, dht, settings = []) {
        const machine = Object.assign(new HomeMachine(), { systemd });
        const [{ path }, { MACHINES }, build] = [systemd, process.env, dirname(BIN)];
        systemd.prepare('StandardOutput=append:/var/log/shoal\nEnvironment=SHOAL_UPNP=0 ' +
                        `SHOAL_RENDEZVOUS_NODE=${dht} ${settings.join(' ')}`);
        await run([], MACHINES === undefined ?
            ['flock', build, 'env', `DESTDIR=${path}`, 'cmake', '--install', build,
             '--prefix=/usr'] :
            ['dpkg-deb', '--extract', join(MACHINES, 'bookworm-package/shoal.deb'), path]);
        systemd.write('etc/systemd/system/shoal.service',
                      machine.read('usr/lib/systemd/system/shoal.service'));
        systemd.write('usr/bin/sudo', '#!/bin/sh\nexec "$@"\n', 0o755);
        await ip([], [`address add ${ROUTER}/32 dev lo`]);
        await machine.boot(FIRST_ADDRESS);
        await machine.must('chgrp -R shoal /etc/shoal; sudo systemctl enable --now shoal');
        return machine;
    }

    async boot(address) {
        const cable = `lan${++this.bootsCount}`;
        await this.systemd.boot();
        await ip([], [`link add ${cable} type veth peer name eth0 netns ${this.systemd.first}`,
                      `link set ${cable} up`,
                      `route replace ${address} dev ${cable} src ${ROUTER}`]);
        await this.must(`ip address add ${address}/24 dev eth0; ip link set eth0 up
                         ip route add default via ${ROUTER}`);
        this.url = `http://${address}:8080/`;
    }

    read(name) {
        return readFileSync(join(this.systemd.path, name), 'utf8');
    }

    /** Runs the text in the shell of a terminal, in the download folder. */
    paste(text) {
        return this.systemd.run('env', '-i', 'PATH=/usr/sbin:/usr/bin', 'HOME=/root', 'bash',
                                '-ec', `cd /${DOWNLOADS}\n${text}`);
    }

    /** The same for commands that must succeed. Returns their output. */
    async must(text) {
        const { code, out, error } = await this.paste(text);
        if (code !== 0)
            throw new Error(`${text.split('\n')[0]}: status ${code}: ${out}${error}`);
        return out.trim();
    }

    async status() {
        return JSON.parse(await this.must('sudo shoal status --json'));
    }

    /** Makes an archive as the makers of full nodes publish them.
     *  @param {string} release such as litecoin-0.21.4
     *  @param {Record<string, string>} programs paths by their names */
    download(release, programs, processor = ownProcessor()) {
        const archive = `${release}-${processor}-linux-gnu.tar.gz`;
        for (const [name, path] of Object.entries(programs))
            copyFileSync(path, join(folder(`releases/${release}/bin`), name));
        return run([], ['tar', '-C', folder('releases'), '-czf',
                        join(this.systemd.path, DOWNLOADS, archive), release]);
    }

    /** On a phone, with the address and the code that "shoal status" shows. */
    async openSetup(browser) {
        const [, url, code] = await waitFor('the setup page', WAIT_S, async () =>
            /setup at (\S+)\nCode: (\S+)/.exec(await this.must('sudo shoal status --live')));
        const watched = await WatchedPage.open(browser, url, PHONE);
        await enterCode(watched, code);
        return watched;
    }

    /** The overview on a phone, signed in. */
    async openDashboard(browser) {
        const watched = await WatchedPage.open(browser, `${this.url}#/settings`, PHONE);
        await watched.page.fill('#session [name="name"]', 'admin');
        await watched.page.fill('#session [name="password"]', ADMIN_PASSWORD);
        await watched.page.keyboard.press('Enter');
        await watched.waitForText('#session', 'Signed in as admin');
        await watched.goTo('');
        return watched;
    }
}

/** Goes from the checklist to the card of the full node, and returns what its button copies. */
export async function copyCommands(watched) {
    const { page } = watched;
    await page.click('#checklist [data-step="install"] a');
    await page.click('#set-daemon >> text=Copy commands');
    await watched.waitForText('#set-daemon', 'Copied.');
    return readClipboard(watched);
}
