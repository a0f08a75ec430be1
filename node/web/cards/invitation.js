// The card with which an admin invites another node: the invitation as text and as a QR code.
import { isReadable } from '../connect/card.js';
import { copy } from '../widgets/copy.js';
import { send } from '../data/documents.js';
import { make, rebuild, setText, setTone } from '../widgets/dom.js';
import { makeField, makeOutcome } from '../widgets/forms.js';
import { makeCard } from '../widgets/parts.js';
import { makeQrCode } from '../widgets/qr_code.js';
import { setMessage } from '../widgets/remedies.js';
import { hasRole } from '../data/roles.js';
import { sentence } from '../figures/units.js';

/** @param {Api['Invitation']} invitation @returns {Generator<string>} */
function* notesOf({ seed, is_seed_local: isLocal, has_secret: hasSecret, has_rendezvous: searches }) {
    if (hasSecret)
        yield 'It contains the secret of the pool: send it like a password.';
    if (hasSecret && isReadable())
        yield 'This connection is not encrypted: other devices in your network could read it.';
    if (seed !== null)
        yield `The other node connects to this one at ${seed}` +
            (isLocal ? ', which works only in the local network.' : '.');
    if (searches)
        yield 'It searches for the nodes of the pool in the mainline DHT.';
}

/** @param {Api['Invitation']} invitation @param {string} value */
async function makeShown(invitation, value) {
    const text = make('p', { class: 'invitation-text', id: 'invitation-text' }, value);
    const button = make('button', { class: 'button', type: 'button' }, 'Copy invitation');
    const outcome = makeOutcome();
    button.addEventListener('click', async () => {
        const isCopied = await copy(text);
        setTone(outcome, isCopied ? 'ok' : 'bad');
        setText(outcome, isCopied ? 'Copied.' : 'The browser refused. Copy the selected text.');
    });
    const picture = await makeQrCode(value.toUpperCase(), 'Alphanumeric', 'The invitation as a QR code');
    return make('div', { class: 'invitation' }, picture ?? '',
        make('div', {}, text, make('div', { class: 'form' }, button, outcome),
             make('p', { class: 'after' }, [...notesOf(invitation)].join(' '))));
}

// The invitation, and a form for another address in it.
function* adminChildren() {
    const shown = make('div', {});
    const problem = makeOutcome();
    const form = make('form', { class: 'form', autocomplete: 'off' },
        makeField({ name: 'address', optional: true,
                    label: 'Host name or address of this node, as the other one reaches it' }),
        make('button', { class: 'button' }, 'Use this address'));
    let requests = 0;
    const load = async () => {
        const number = ++requests;
        const address = String(new FormData(form).get('address')).trim();
        const query = address === '' ? '' : `?address=${encodeURIComponent(address)}`;
        const answer = await send('GET', `invitation${query}`, undefined, '');
        const value = answer.document?.invitation;
        const children = value ? [await makeShown(answer.document, value)] : [];
        if (number !== requests)
            return;
        shown.replaceChildren(...children);
        setMessage(problem, value ? '' :
            sentence(answer.problem?.detail ?? answer.document.problem));
    };
    form.addEventListener('submit', (event) => {
        event.preventDefault();
        load();
    });
    load();
    yield* [shown, problem, form];
}

/** @param {typeof makeCard} [makeFrame] */
export function makeInvitation(makeFrame = makeCard) {
    const { card, body } = makeFrame('invitation', 'Invite another node',
        'Its owner pastes the invitation into the setup page, under “Join with an invitation”.');
    return {
        card,
        /** @param {Api['Role']} role @param {Known['dht']} dht */
        show(role, dht) {
            const isAdmin = hasRole(role, 'admin');
            if (isAdmin && dht === null)
                return;
            if (dht?.is_behind_proxy) {
                rebuild(body, 'proxy', () => [make('p', {}, 'Behind its proxy, this node accepts no ' +
                    'connections. Pass on the invitation of another member.')]);
                return;
            }
            // The invitation changes with the node's address.
            rebuild(body, isAdmin && [dht?.own.seed, dht?.has_begun], () => (isAdmin ?
                adminChildren() :
                [make('p', {}, make('a', { href: '#/settings' }, 'Sign in'), ' as an admin to see it.')]));
        },
    };
}
