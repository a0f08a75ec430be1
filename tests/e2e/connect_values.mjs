// The passwords of "Connect your miner", without a browser. first_start.mjs checks the form.
import { devicesFor, settingsOf } from '../../node/web/connect/devices.js';
import { checkEqual, script } from './lib/checks.mjs';

const OPTIONS = [[], ['solo'], ['doge=none', 'solo'], ['solo=20', 'd=1024', 'team=reef']];

// The page of a Nano 3S refuses an empty field or a comma, and its cgminer gets only the text
// before a space (Canaan's Avalon_Nano3s, 04c84d3).
const sentByAvalon = (typed) => typed === '' || typed.includes(',') ? null : typed.split(' ')[0];

await script('connect_values', async () => {
    const avalon = devicesFor('sha256d').find(({ id }) => id === 'avalon');
    for (const options of OPTIONS) {
        const wish = { protocol: 'v1', host: 'node', port: 3333, name: 'ADDRESS.nano', options };
        const { value } = settingsOf(avalon, wish).find(({ label }) => label === 'Password');
        checkEqual(`an Avalon sends all of ${options.length} options`,
                   sentByAvalon(value)?.split(/[+;]/).filter((word) => word !== 'x').join(),
                   options.join());
    }
});
