// The node's event stream. The browser reconnects by itself after a loss; if the node refused the
// stream, this module tries again.

// Without shares, grains and "status": documents.js renews their figures every two seconds anyway.
const KINDS = ['link', 'block', 'aux_block', 'job', 'miner_up', 'miner_down', 'peer_up', 'peer_down',
               'daemon'];
const PATH = `api/v1/events?kinds=${KINDS.join(',')}`;
const AGAIN_MS = 10000;

/**
 * @param {{ onEvent: (event: Api['Event']) => void, onState: (isLive: boolean) => void }}
 *     options
 */
export function followEvents({ onEvent, onState }) {
    const source = new EventSource(PATH);
    /** @param {MessageEvent<string>} message */
    const receive = (message) => onEvent(JSON.parse(message.data));
    for (const kind of [...KINDS, 'missed'])
        source.addEventListener(kind, receive);
    source.addEventListener('open', () => onState(true));
    source.addEventListener('error', () => {
        onState(false);
        if (source.readyState === EventSource.CLOSED)
            setTimeout(() => followEvents({ onEvent, onState }), AGAIN_MS);
    });
}
