// Passes connections from a loopback port to a Unix socket, or the other way. A Unix socket is
// visible in all network namespaces, so two relays join the loopbacks of two namespaces.
//
// As a program: node relay.mjs FROM TO, each a port or a path. It prints "ready".
import { connect, createServer } from 'node:net';

function place(portOrPath) {
    return /^\d+$/.test(portOrPath) ? { host: '127.0.0.1', port: Number(portOrPath) }
                                    : { path: portOrPath };
}

export function relay(from, to) {
    const server = createServer({ noDelay: true }, (near) => {
        const far = connect({ ...place(to), noDelay: true });
        near.pipe(far).pipe(near);
        near.on('error', () => far.destroy());
        far.on('error', () => near.destroy());
    });
    return new Promise((done, reject) => server.on('error', reject).listen(place(from), done));
}

if (import.meta.main) {
    await relay(process.argv[2], process.argv[3]);
    console.log('ready');
}
