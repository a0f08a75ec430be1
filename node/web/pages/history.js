// All notifications that the node remembers, or those of one payout address.
import { make } from '../widgets/dom.js';
import { fillNotified, makeNotified } from '../cards/notified.js';
import { fillPager, makePager, pathAt } from '../widgets/pager.js';
import { makeCard, setLead, showProblem } from '../widgets/parts.js';

/** @param {string} address - Empty for all. @param {URLSearchParams} places */
function pathOf(address, places) {
    const only = address === '' ? '' : `&address=${encodeURIComponent(address)}`;
    return pathAt(`notified?limit=25${only}`, places, 'page');
}

/** @type {Page} */
export const history = {
    title: () => 'History',
    documents: (address, known, places) => ({ notified: pathOf(address, places) }),

    make(root, context) {
        const { parameter: address } = context;
        const card = makeCard('notified', 'Notifications');
        const list = makeNotified();
        const empty = make('p', { class: 'after' },
                           'Stopped workers, blocks, payments and problems appear here.');
        card.body.append(list, empty);
        const pager = makePager(card.body, 'page', 'Pages of notifications');
        card.body.append(make('p', { class: 'after' }, make('a', {
            href: '#/settings/notifications' }, 'Get them on your phone or by e-mail')));
        setLead(card, address === '' ? '' : `Of the address ${address}`);
        root.append(card.card);
        return ({ notified }) => {
            showProblem(card, context.problem(pathOf(address, context.places)));
            if (notified === null)
                return;
            fillNotified(list, notified.entries, null);
            empty.hidden = notified.entries.length > 0;
            fillPager(pager, context.places, notified.next);
        };
    },
};
