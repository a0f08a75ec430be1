// The card of the pool's page with the nodes at which anyone can mine, and the risk of doing so.
import { make } from '../widgets/dom.js';
import { makeCard, setLead } from '../widgets/parts.js';
import { fillPlace, makeTablePlace } from '../widgets/table.js';

/** @type {Column<Api['PublicNodes']['nodes'][number]>[]} */
const columns = [
    { label: 'Pool URL', kind: 'wide', cell: ({ url }) => ({ main: url }) },
    { label: 'State', kind: 'text', cell: ({ is_own: isOwn, is_confirmed: isConfirmed }) =>
        (isOwn ? { main: 'this node' } : isConfirmed ? { main: 'seen at this address' } :
            { main: 'not tested', tone: 'idle' }) },
];

/** @returns {{ card: HTMLElement, show(document: Known['publicNodes']): void }} */
export function makePublicNodes() {
    const { card, body, lead } = makeCard('public-nodes', 'Public nodes');
    const place = makeTablePlace(body, 'Nodes that serve the miners of others', columns);
    const risk = make('p', { class: 'after' }, 'Such a node could credit your work to itself. To ' +
        'check, look up your address under ', make('a', { href: '#/miners' }, 'Workers'),
    ' at another node: after some hours it must show about your hashrate.');
    body.append(risk);
    const show = (/** @type {Known['publicNodes']} */ document) => {
        card.hidden = document === null;
        if (document === null)
            return;
        risk.hidden = document.nodes.length === 0;
        setLead({ lead }, risk.hidden ? '' :
            'Mine at one of these without a node, with your payout address as the user name.');
        fillPlace(place, document.nodes, {
            key: ({ url, is_own: isOwn }) => `${isOwn} ${url}`,
            empty: document.is_hidden ? 'Sign in to see them: this pool is private.' :
                'This node knows no public node.' });
    };
    return { card, show };
}
