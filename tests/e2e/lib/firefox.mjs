// Debian's Firefox without a screen, controlled by WebDriver BiDi. Playwright needs its own build.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MissingProgram, WAIT_S, waitFor } from './checks.mjs';
import { Process, findProgram, folder, freePort } from './processes.mjs';
import { RawWebSocket } from './raw_http.mjs';

const TEXT_FRAME = 1;
const PREFERENCES = {
    // No requests of the browser's own.
    'app.normandy.enabled': false,
    'app.update.disabledForTesting': true,
    'browser.newtabpage.enabled': false,
    'browser.region.network.url': '',
    'browser.safebrowsing.provider.mozilla.updateURL': '',
    'browser.safebrowsing.malware.enabled': false,
    'browser.safebrowsing.phishing.enabled': false,
    'datareporting.healthreport.uploadEnabled': false,
    'datareporting.policy.dataSubmissionEnabled': false,
    'dom.push.connection.enabled': false,
    'extensions.update.enabled': false,
    'media.gmp-manager.updateEnabled': false,
    'network.captive-portal-service.enabled': false,
    'network.connectivity-service.enabled': false,
    'network.dns.disabled': true,
    'toolkit.telemetry.enabled': false,
    // One process for all pages saves time and memory.
    'fission.autostart': false,
    'dom.ipc.processCount': 1,
    // The system's theme is dark. Tests in Chromium have the light one.
    'ui.systemUsesDarkTheme': 1,
    'layout.css.prefers-color-scheme.content-override': 0,
};

export class Firefox {
    lastId = 0;

    static async start() {
        const program = findProgram('firefox-esr');
        if (program === undefined)
            throw new MissingProgram('firefox-esr is not installed');
        const [firefox, profile, port] = [new Firefox(), folder('firefox'), await freePort()];
        writeFileSync(join(profile, 'user.js'), Object.entries(PREFERENCES).map(([name, value]) =>
            `user_pref("${name}", ${JSON.stringify(value)});\n`).join(''));
        const process_ = new Process('firefox', program,
            ['--headless', '--profile', profile, '--remote-debugging-port', String(port)],
            { env: { HOME: profile, MOZ_CRASHREPORTER_DISABLE: '1' } });
        await waitFor('Firefox', 3 * WAIT_S, () => process_.log().includes('BiDi listening'));
        firefox.socket = await RawWebSocket.open({ port }, '/session');
        await firefox.call('session.new', { capabilities: {} });
        await firefox.call('session.subscribe', { events: ['log.entryAdded'] });
        return firefox;
    }

    async call(method, params) {
        const id = ++this.lastId;
        this.socket.send(TEXT_FRAME, JSON.stringify({ id, method, params }));
        const { type, result, message } = await waitFor(method, 2 * WAIT_S, () =>
            this.socket.events().find((answer) => answer.id === id));
        if (type === 'error')
            throw new Error(`${method}: ${message}`);
        return result;
    }

    /** @param {'tab' | 'window'} type @returns {Promise<string>} The id of the new page. */
    async open(url, type = 'tab') {
        const { context } = await this.call('browsingContext.create', { type });
        await this.call('browsingContext.navigate', { context, url, wait: 'complete' });
        return context;
    }

    /** Runs a function in a page. Its arguments and its result travel as JSON. */
    async evaluate(context, run, ...values) {
        const { result, exceptionDetails } = await this.call('script.evaluate', {
            expression: `JSON.stringify((${run})(...${JSON.stringify(values)}) ?? null)`,
            target: { context }, awaitPromise: false });
        if (exceptionDetails !== undefined)
            throw new Error(exceptionDetails.text);
        return JSON.parse(result.value);
    }

    /** @returns {string[]} The uncaught exceptions and logged errors of all pages. */
    errors() {
        return this.socket.events().filter(({ params }) => params?.level === 'error')
            .map(({ params }) => params.text);
    }
}
