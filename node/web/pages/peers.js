// The peer network: connected peers, bans, the invitation, peer discovery and the state of
// share-chain sync.
import { banActions, banDeeds, fillBans, hostOf, makeBans } from '../cards/bans.js';
import { followActions, makeOutcome } from '../widgets/forms.js';
import { makeInvitation } from '../cards/invitation.js';
import { fillFacts, fillFigures, makeCard, makeFacts, makeFigures, makeFold, showProblem }
    from '../widgets/parts.js';
import { hasRole } from '../data/roles.js';
import { fillPlace, makeTablePlace } from '../widgets/table.js';
import { bytes, count, counted, duration, latency, percent } from '../figures/units.js';

const ROWS_SHOWN = 50;

/** @typedef {Api['Peers']['peers'][number]} Peer */

/** @param {Peer} peer @returns {Cell} */
function peerCell(peer) {
    const note = `${peer.way}${peer.place && peer.place !== peer.way ? `, ${peer.place}` : ''}`;
    return peer.address ? { main: peer.address, note } : { mainId: peer.node_id, note };
}

/** @param {Peer} peer @returns {Cell} */
function tipCell(peer) {
    return { main: `height ${count(peer.height)}`,
             note: `${percent(peer.work_part)} of our chain` };
}

/** @param {Peer} peer @returns {Cell} */
function usefulCell(peer) {
    return { main: counted(peer.delivered, 'share'), note: counted(peer.duplicates, 'duplicate') };
}

/** @type {Column<Peer & Now & Rights>[]} */
const peerColumns = [
    { label: 'Node', kind: 'wide', cell: peerCell },
    { label: 'Share-chain', kind: 'number', cell: tipCell },
    { label: 'Delivered first', kind: 'number', isMinor: true, cell: usefulCell },
    { label: 'Round trip', kind: 'number', isMinor: true, cell: (peer) => ({
        main: latency(peer.round_trip_ms), note: `ban score ${count(peer.score)} of 100` }) },
    { label: 'Traffic', kind: 'number', isMinor: true, cell: (peer) => ({
        main: `${bytes(peer.bytes_received)} in`, note: `${bytes(peer.bytes_sent)} out` }) },
    { label: 'Connected', kind: 'number', cell: (peer) => ({
        main: duration(peer.now - peer.since), time: peer.since,
        actions: peer.mayAct ? banActions(peer.address) : [] }) },
];

/** @param {Api['Peers']} peers @param {Known['dht']} dht @returns {Figure[]} */
function figures(peers, dht) {
    return [
        { label: 'Connected', value: counted(peers.inbound + peers.outbound, 'peer'),
          note: `${count(peers.outbound)} outbound, ${count(peers.inbound)} inbound` },
        { label: 'Known addresses', value: count(peers.book), note: 'of other nodes' },
        { label: 'Received', value: bytes(peers.bytes_received),
          note: `${bytes(peers.bytes_sent)} sent` },
        dht?.is_behind_proxy ? { label: 'IP address', value: 'hidden', note: 'by a proxy' } :
            { label: 'Known in the DHT',
              value: counted((dht?.nodes_ipv4 ?? 0) + (dht?.nodes_ipv6 ?? 0), 'node'),
              note: dht === null ? 'not available' : dht.is_joined ? 'joined' : 'not joined' },
    ];
}

/** @param {Api['Dht']['rendezvous']} rendezvous @returns {Fact} */
function rendezvousRow(rendezvous) {
    const { state } = rendezvous;
    if (!rendezvous.is_enabled)
        return { label: 'Rendezvous', tone: 'idle', words: state, note: 'the node uses seeds' };
    return { label: 'Rendezvous',
             words: state === 'DHT not reachable' ? 'cannot search for nodes' : state,
             tone: state === 'connected' ? 'ok' : state === 'searching' ? 'idle' : 'warn',
             note: `${counted(rendezvous.nodes_answered, 'DHT node')} answered, ` +
                 `${counted(rendezvous.addresses_found, 'address', 'addresses')} found, ` +
                 `${counted(rendezvous.knocks_answered, 'knock')} answered` };
}

/** @param {Peer[]} connected @param {string} host - To be banned. */
function banWarning(connected, host) {
    return connected.some(({ address }) => !address || hostOf(address) !== host) ? '' :
        'This node then has no peer. Your miners may have to mine solo or at a fall-back pool, and ' +
        'without a full node or such a pool they get no work.';
}

/** @param {Api['Dht']} dht @param {boolean} isSignedIn @param {boolean} hasPeers @returns {Fact[]} */
function dhtRows(dht, isSignedIn, hasPeers) {
    const { own, requests } = dht;
    const id = isSignedIn && own.node_id ? [{ label: 'Node id', words: own.node_id,
        note: 'for another node’s trusted lenders' }] : [];
    if (dht.is_behind_proxy)
        return [{ label: 'This node', tone: 'ok', words: 'behind a proxy',
                  note: 'publishes no address, and accepts no connections' }, ...id,
                { label: 'Other nodes', words: 'found through seeds and peers',
                  note: `${counted(dht.seeds, 'seed')}, ${counted(dht.book, 'node')} known` }];
    /** @type {[Tone, string]} */
    const reach = own.is_reachable && !hasPeers ? ['idle', 'was reached, but has no peer now'] :
        own.is_on_internet ? ['ok', 'reachable from the internet'] :
        own.is_reachable ? ['ok', 'reachable by its peers'] :
        own.ipv4 || own.ipv6 || own.router_state === 'unconfirmed' ?
            ['idle', 'no other node has reached it yet'] :
        ['idle', 'not reachable from the internet; mining works without it'];
    return [
        { label: 'This node', tone: reach[0], words: reach[1],
          note: [own.ipv4, own.ipv6].filter(Boolean).join(', ') ||
              (own.port === 0 ? 'accepts no connections' : `peer port ${own.port}`) },
        ...(isSignedIn && own.advice ? [{ label: 'Peer port', words: own.router ?? `${own.port}`,
            note: own.advice }] : []),
        ...(isSignedIn && own.seed ? [{ label: 'Seed line', words: own.seed,
            note: 'for another node’s seeds' }] : []),
        ...id,
        { label: 'DHT', tone: dht.is_joined ? 'ok' : dht.is_private ? 'idle' : 'warn',
          words: dht.is_private && !dht.rendezvous.is_enabled ?
              'private: needs the secret' :
              dht.is_joined ? 'joined' : 'not joined yet',
          note: `${counted(dht.records, 'record')} stored, ${counted(dht.searches, 'search',
              'searches')} running` },
        rendezvousRow(dht.rendezvous),
        { label: 'Requests', words: `${count(requests.answered)} answered`,
          note: `${count(requests.sent)} sent, ${count(requests.lost)} lost, ` +
              `${count(requests.refused_rate)} over the rate limit` },
    ];
}

/** @param {Api['Chain']} chain @param {Api['Status']} status @returns {Fact[]} */
function chainRows(chain, { pool }) {
    const { sync, gossip } = chain;
    return [
        { label: 'Sync', tone: chain.may_mint ? 'ok' : 'warn',
          words: sync.phase === 'alone' ? 'no node to sync with' : sync.phase,
          note: `${counted(sync.links_fetched, 'link')} and ` +
              `${counted(sync.shares_fetched, 'share')} fetched`, problem: chain.problem ?? '' },
        { label: 'Gossip', words: `${counted(gossip.first, 'new share')} from peers`,
          note: `${count(gossip.received)} received, ${count(gossip.told)} sent, ` +
              `${count(gossip.invalid)} invalid` },
        { label: 'Stored', words: counted(chain.links, 'link'),
          note: `${count(chain.links_aside)} on side branches, `  +
              `${counted(chain.shares, 'share')}, ${count(chain.waiting)} incomplete` },
        { label: 'Pool id', words: pool.id, note: 'the same on all nodes of the pool' },
    ];
}

/** @type {Page} */
export const peers = {
    section: '#/peers',
    title: () => 'Peers',
    documents: () => ({ peers: 'peers', dht: 'dht', chain: 'chain' }),

    make(root, context) {
        const top = makeFigures('At a glance');
        const list = makeCard('peers', 'Connected nodes');
        const bans = makeBans();
        const invitation = makeInvitation();
        const dht = makeCard('dht', 'Peer discovery');
        const chain = makeFold('sync', 'Share-chain sync');
        const facts = { dht: makeFacts(), chain: makeFacts() };
        dht.body.append(facts.dht);
        chain.body.append(facts.chain);
        root.append(top, list.card, bans.card, invitation.card, dht.card, chain.card);
        const place = makeTablePlace(list.body, 'Nodes connected to this one', peerColumns);
        const outcome = makeOutcome();
        list.card.append(outcome);
        /** @type {Peer[]} */
        let connected = [];
        followActions(root, outcome, context.csrf, banDeeds('peers', () => context.renew('peers'),
                                                            (host) => banWarning(connected, host)));
        return (documents) => {
            const now = context.now();
            const mayAct = hasRole(context.role(), 'operator');
            const { peers: document_ } = documents;
            connected = document_?.peers ?? [];
            showProblem(list, context.problem('peers'));
            showProblem(dht, context.problem('dht'));
            showProblem(chain, context.problem('chain'));
            invitation.show(context.role(), documents.dht);
            fillBans(bans, document_?.bans ?? [], { now, mayAct });
            if (document_ !== null) {
                fillFigures(top, figures(document_, documents.dht));
                fillPlace(place, document_.peers.map((peer) => ({ ...peer, now, mayAct })), {
                    key: (peer) => peer.number, shownMax: ROWS_SHOWN,
                    empty: 'No other node is connected.' });
            }
            if (documents.dht !== null)
                fillFacts(facts.dht, dhtRows(documents.dht, context.role() !== 'public',
                                             connected.length > 0));
            if (documents.chain !== null)
                fillFacts(facts.chain, chainRows(documents.chain, documents.status));
        };
    },
};
