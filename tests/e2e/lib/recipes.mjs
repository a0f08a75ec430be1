// The scripts of docs/development/testnet.md, for the checkout's testnet and the installed one.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { check } from './checks.mjs';
import { TOP } from './processes.mjs';

const PAGE = readFileSync(join(TOP, 'docs/development/testnet.md'), 'utf8');

// The first script after this heading.
export const recipe = (title) =>
    new RegExp(`# ${title}\n.*?\`\`\`sh\n(.*?)\`\`\``, 's').exec(PAGE)[1];

// `output` runs a script of `sh -e`, and throws if that fails. `root` is the root folder of that
// script.
export async function followRecipes(output, root) {
    const follow = (title) =>
        output(`trap 'shoal-testnet down; echo "$TESTNET_DATA"' EXIT\n${recipe(title)}`);
    check('a miner fails over', /\bmine\b/.test(await follow('Test a miner')));
    check('an API client has its data', await follow('Test an API client'));
    const data = (await follow('Watch a partition heal')).trim().split('\n').at(-1);
    const [left, right, healed] = ['left', 'right', 'healed'].map((name) =>
        readFileSync(join(root, data, name), 'utf8').match(/^\w{64}$/gm));
    check('each side of the split had shares of its own',
          left.some((id) => !right.includes(id)) && right.some((id) => !left.includes(id)));
    check('no credit is lost', [...left, ...right].every((id) => healed.includes(id)));
}
