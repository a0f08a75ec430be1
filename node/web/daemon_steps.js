// The steps to a full node on the node's machine, in that coin's card of Settings: its download, a
// configuration with which it accepts this node, and whether it has appeared.
import { copy } from './copy.js';
import { make, rebuild, setText, setTone } from './dom.js';
import { makeOutcome } from './forms.js';
import { count, sentence } from './units.js';

/** @typedef {Api['SettingsDaemon']} Daemon */
/** @typedef {Api['Status']['borrowing']} Seen */

/** @param {string} words @param {string} href */
function manualLink(words, href) {
    return make('a', { href }, words);
}

/** @param {...(string | Node)} children */
function hint(...children) {
    return make('p', { class: 'field-hint' }, ...children);
}

/** @param {Daemon} daemon */
function makeDownload(daemon) {
    const { product, product_url: href, disk_gb: disk, namesake } = daemon;
    return make('li', {},
        make('p', {}, 'Install the newest ',
             make('a', { href: href ?? '', target: '_blank', rel: 'noreferrer' }, product), '.'),
        disk === 0 ? '' : hint(`It needs about ${disk} GB on an SSD.`),
        namesake === null ? '' : hint(`If the machine has ${namesake}, `,
            manualLink('follow these steps instead', '#/manual/daemons?at=alongside-bitcoin-core'),
            ': the two must not share a folder.'));
}

/** @param {Daemon} daemon @param {string} id */
function makeConfiguration({ configuration, configuration_file: file, configuration_problem: problem }, id) {
    if (configuration === null)
        return make('li', {}, make('p', { class: 'field-problem' }, sentence(problem ?? '')));
    const text = make('pre', { id }, configuration);
    const button = make('button', { class: 'button', type: 'button' }, 'Copy configuration');
    const outcome = makeOutcome();
    button.addEventListener('click', async () => {
        const isCopied = await copy(text);
        setTone(outcome, isCopied ? 'ok' : 'bad');
        setText(outcome, isCopied ? 'Copied.' : 'The browser refused. Copy the selected text.');
    });
    return make('li', {}, make('p', {}, 'Save this as ', make('code', {}, file ?? '')), text, button,
                outcome, hint('If you already use this program, add these lines at the top of its ' +
                              'file, without disablewallet and prune, and restart it.'));
}

/** @param {Daemon} daemon */
function makeStart(daemon) {
    return make('li', {}, make('p', {}, 'Start it: ', make('code', {}, `${daemon.program} -daemon`)),
                hint('Or ', manualLink('install it as a service', '#/manual/daemons?at=run-it-as-a-service'),
                     ', which starts at each boot.'));
}

/** @param {Daemon} daemon @param {Seen} seen @returns {[Tone, string]} */
function presenceOf({ product, is_sought: isSought }, seen) {
    if (!isSought)
        return ['none', `When ${product} runs, press Save.`];
    const wanted = seen.wanted_height > 0 ?
        `, at block ${count(seen.daemon_height)} of ${count(seen.wanted_height)}` : '';
    switch (seen.daemon) {
    case 'ready':
        return ['ok', `${product} is connected.`];
    case 'syncing':
        return ['ok', `${product} is connected and syncing${wanted}.`];
    case 'failing':
        return ['warn', 'The full node on this machine is not usable. Press Test to see why.'];
    default:
        return ['none', `Waiting for ${product}. The node connects by itself; if not, Test shows why.`];
    }
}

/**
 * @param {string} name - Of the card.
 * @param {number} index - Of its coin.
 * @returns {import('./settings_card.js').CardGuide}
 */
export function makeDaemonSteps(name, index) {
    const steps = make('ol', {});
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
            rebuild(steps, daemon, () => [makeDownload(daemon),
                makeConfiguration(daemon, `set-${name}-configuration`), makeStart(daemon)]);
            setTone(presence, tone);
            setText(presence, words);
        },
    };
}
