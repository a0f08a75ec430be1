// The node's event stream. A browser has only six connections to a host for all its tabs, and a
// stream occupies one. Only the tab with the focus therefore has a stream.

// Without shares, grains and "status": documents.js renews their figures every two seconds anyway.
const KINDS = ['link', 'block', 'aux_block', 'job', 'miner_up', 'miner_down', 'peer_up', 'peer_down',
               'daemon'];
const PATH = `api/v1/events?kinds=${KINDS.join(',')}`;
const AGAIN_MS = 10000;

/**
 * @param {(event: Api['Event']) => void} onEvent
 * @returns {() => void} Opens or closes the stream if the focus has changed.
 */
export function makeFeed(onEvent) {
    /** @type {EventSource | null} */
    let source = null;
    let openedAt = 0;
    return () => {
        // The browser reconnects by itself after a loss, but not after a refusal.
        const isRefused = source?.readyState === EventSource.CLOSED && Date.now() - openedAt > AGAIN_MS;
        if (document.hidden || !document.hasFocus() || isRefused) {
            source?.close();
            source = null;
        } else if (source === null) {
            source = new EventSource(PATH);
            openedAt = Date.now();
            for (const kind of [...KINDS, 'missed'])
                source.addEventListener(kind, (message) => onEvent(JSON.parse(message.data)));
        }
    };
}
