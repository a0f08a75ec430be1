// Compressed documents on the wire, and the node's patches with the dashboard's code for them.
import { isDeepStrictEqual } from 'node:util';
import { patched } from '../../../node/web/data/patch.js';
import { WAIT_S, check, checkEqual, waitFor } from '../lib/checks.mjs';
import { Scene } from '../lib/devchain_scene.mjs';
import { httpAnswer } from '../lib/http.mjs';

async function read({ url }, path) {
    const answer = await fetch(`${url}api/v1/${path}`);
    const { headers } = answer;
    return { path, headers, version: headers.get('shoal-version'), data: await answer.json() };
}

async function judgeCompression(scene) {
    const path = '/api/v1/openapi.json'; // never changes
    const [packed, plain] = [await read(scene, 'openapi.json'), await httpAnswer(scene.port, path)];
    check('both forms have the same content',
          isDeepStrictEqual(packed.data, JSON.parse(plain.body)));
    check('gzip saves most of it', packed.headers.get('content-length') < plain.body.length / 3);
    checkEqual('caches are told of both forms', plain.headers.vary, 'accept-encoding');
    const statusWith = async (encoding) => (await httpAnswer(scene.port, path, { headers: {
        'Accept-Encoding': encoding, 'If-None-Match': packed.headers.get('etag') } })).status;
    checkEqual('the compressed form has an ETag', await statusWith('gzip'), 304);
    checkEqual('which does not fit the plain one', await statusWith('gzip;q=0'), 200);
    const { headers } = await read(scene, 'activity');
    checkEqual('a document is compressed', headers.get('content-encoding'), 'gzip');
    check('but not in the cache that serves other clients',
          (await httpAnswer(scene.port, '/api/v1/activity')).body.startsWith('{'));
}

// Renews a copy until it has a new version, and a whole document has the same.
async function judgePatch(scene, copy) {
    const first = copy.version;
    const whole = await waitFor(`a new version of ${copy.path}`, WAIT_S, async () => {
        const [change] = (await read(scene, `changes?since=${copy.version}`)).data.changes;
        const now = await read(scene, copy.path);
        Object.assign(copy, change === null ? now : // expired on a slow machine
            { version: change[0], data: patched(copy.data, change[1]) });
        return change !== null && copy.version !== first && now.version === copy.version && now;
    });
    checkEqual(`patches give the whole of ${whole.data.document}`, JSON.stringify(copy.data),
               JSON.stringify(whole.data));
}

export async function judgeChanges() {
    const scene = await Scene.begin('changes');
    const ana = await scene.connect('ana', 'p2wpkh');
    await scene.mine([ana], 3);
    await judgeCompression(scene);
    const copies = await Promise.all(['status', 'activity', 'links?limit=3', 'blocks', 'workers',
        'miners', `addresses/${scene.address('p2wpkh')}`].map((path) => read(scene, path)));
    ana.connection.close();
    await scene.mine([await scene.connect('ben', 'p2tr', { agent: 'a "b" \\ c' })], 1);
    await Promise.all(copies.map((copy) => judgePatch(scene, copy)));
    await scene.node.process.stop();
}
