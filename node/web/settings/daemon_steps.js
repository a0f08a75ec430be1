// The steps to a full node on the node's machine, in that coin's card of Settings: its download,
// the commands that install it, and whether it has appeared.
import { copy } from '../widgets/copy.js';
import { serviceCommands, serviceName } from './daemon_service.js';
import { make, rebuild, setText, setTone } from '../widgets/dom.js';
import { makeOutcome } from '../widgets/forms.js';
import { sentence } from '../figures/units.js';

/** @typedef {Api['SettingsDaemon']} Daemon */
/** @typedef {Api['Status']['borrowing']} Seen */

/** @param {...(string | Node)} children */
function hint(...children) {
    return make('p', { class: 'field-hint' }, ...children);
}

/** @param {string} id @param {string} content @param {string} words - Of the button. */
function makeCopied(id, content, words) {
    const text = make('pre', { id, tabindex: '0' }, content);
    const button = make('button', { class: 'button', type: 'button' }, words);
    const outcome = makeOutcome();
    button.addEventListener('click', async () => {
        const isCopied = await copy(text);
        setTone(outcome, isCopied ? 'ok' : 'bad');
        setText(outcome, isCopied ? 'Copied.' : 'The browser refused. Copy the selected text.');
    });
    return [text, button, outcome];
}

/** @param {Daemon} daemon */
function makeDownload({ coin, product, product_url: href, preview, disk_gb: disk, download_gb: download }) {
    const site = make('a', { href: href ?? '', target: '_blank', rel: 'noreferrer' }, product);
    return make('li', {},
        preview === null ? make('p', {}, 'On the node’s machine, download the newest ', site, '.') :
            make('p', {}, 'On the node’s machine, download ', site, ` ${preview} or later, even if it ` +
                 `is a preview. Earlier releases do not follow ${coin}. If you find no download, `,
                 make('a', { href: '#/manual/chipnet?at=or-build-bchd' }, 'use bchd'), '.'),
        hint('Take the file that ends in x86_64-linux-gnu.tar.gz, or on a Raspberry Pi in ' +
             'aarch64-linux-gnu.tar.gz.', disk === 0 ? '' :
            ` Its first sync downloads about ${download} GB, and it needs about ${disk} GB on an SSD.`));
}

/** @param {Daemon} daemon @param {string} id */
function makeService(daemon, id) {
    return make('li', {}, make('p', {}, 'Paste this into a terminal, in the folder of that file.'),
        ...makeCopied(id, serviceCommands(daemon), 'Copy commands'),
        hint('They create a service that starts at each boot. It has its own folder, and leaves ' +
             `${daemon.namesake ?? 'other installations'} untouched.`));
}

/**
 * Offers only the configuration lines that cannot cost an existing full node its blocks or wallet.
 * @param {Daemon} daemon
 * @param {string} id
 */
function makeExisting({ product, configuration }, id) {
    const lines = configuration?.match(/^(server|rpcauth|blockmaxsize|proxy|listen)=.*\n/gm) ?? [];
    return make('details', {}, make('summary', {}, `I already run ${product}`),
        hint('Add these lines at the top of its configuration file, and restart it.'),
        ...makeCopied(id, lines.join(''), 'Copy lines'));
}

/** @param {Daemon} daemon @param {string} name - Of the card. */
function makeSteps(daemon, name) {
    if (daemon.configuration === null)
        return [make('p', { class: 'field-problem' }, sentence(daemon.configuration_problem ?? ''))];
    return [make('ol', {}, makeDownload(daemon), makeService(daemon, `set-${name}-commands`)),
            makeExisting(daemon, `set-${name}-configuration`)];
}

/** @param {Daemon} daemon @param {Seen} seen @returns {[Tone, string]} */
function presenceOf(daemon, seen) {
    const { product, namesake, usual_port: port } = daemon;
    if (!daemon.is_sought)
        return ['none', `When ${product} runs, press Save.`];
    if (seen.is_port_taken && namesake !== null)
        return ['none', `Port ${port} is in use, perhaps by ${namesake} or an earlier installation. ` +
            'The commands work in both cases. Press Save after you have run them.'];
    if (seen.is_port_taken)
        return ['warn', `A full node of another coin uses port ${port}. Give ${product} other ports, ` +
            'and choose “At this URL”.'];
    switch (seen.daemon) {
    case 'ready':
        return ['ok', `${product} is connected.`];
    case 'syncing':
        return ['ok', `${product} is connected and syncing` +
            (seen.sync_percent === null ? '.' : `: ${seen.sync_percent}\u00a0%.`)];
    case 'failing':
        return ['warn', 'The full node on this machine is not usable. Press Test to see why. If these ' +
            `commands installed it, paste them again, or see “systemctl status ${serviceName(daemon)}”.`];
    default:
        return ['none', `Waiting for ${product}. If the node does not connect by itself, press Save.`];
    }
}

/**
 * @param {string} name - Of the card.
 * @param {number} index - Of its coin.
 * @returns {import('./card.js').CardGuide}
 */
export function makeDaemonSteps(name, index) {
    const steps = make('div');
    const presence = make('p', { class: 'presence', role: 'status' });
    const element = make('div', { class: 'daemon-steps' }, steps, presence);
    return {
        element,
        show({ settings, status }, { place }) {
            const daemon = settings.daemons[index];
            const seen = index === 0 ? status?.borrowing : status?.aux_borrowing;
            element.hidden = place !== 'local' || daemon.configuration_file === null || !seen;
            if (element.hidden || !seen)
                return;
            const [tone, words] = presenceOf(daemon, seen);
            steps.hidden = tone === 'ok';
            rebuild(steps, daemon, () => makeSteps(daemon, name));
            setTone(presence, tone);
            setText(presence, words);
        },
    };
}
