// The node's HTTP server with real clients. The parts are in web/.
import { part, script } from './lib/checks.mjs';
import { Scene } from './lib/devchain_scene.mjs';
import { judgeChanges } from './web/changes.mjs';
import { judgeFiles, judgeMonitoring, startMonitoring } from './web/prometheus.mjs';
import { judgeServer } from './web/server.mjs';

await script('web', async () => {
    const scene = await Scene.begin('web', { 'log-level': 'info' });
    await judgeServer(scene);
    const monitoring = await startMonitoring(scene); // its first scrape comes some seconds later
    await part('changes and compression', judgeChanges);
    await part('the files for Prometheus', judgeFiles);
    await judgeMonitoring(scene, monitoring);
});
