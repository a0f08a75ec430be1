// shoal-testnet on machines without a compiler or checkout, as an ordinary user. One has only the
// two packages, and one the archive and Python. tests/package/release prepares them.
import { execFileSync } from 'node:child_process';
import { WAIT_S, check, checkEqual, checkReached, script, skip } from '../e2e/lib/checks.mjs';
import { enterOwnNetwork } from '../e2e/lib/netns.mjs';
import { followRecipes } from '../e2e/lib/recipes.mjs';
import { Chroot } from './chroot.mjs';

async function becomeUser(machine) {
    check(`${machine.name}: has no compiler`, !machine.has('usr/bin/gcc'));
    await machine.must('useradd', '--create-home', '--user-group', 'ana');
    machine.user = 'ana:ana';
    machine.environment.push('HOME=/home/ana');
}

async function judgeCash(machine, command) {
    machine.start([command, '--cash']);
    await checkReached(`${machine.name}: a block of --cash pays 60 payees`, WAIT_S, () =>
        /^ +60 staged +100\.0 % of the work +100\.0 % of the coins/m.test(machine.node.log()));
    const { nodes } = JSON.parse(await machine.must(command, 'status', '--json'));
    const outputs = [];
    for (const { number } of nodes) {
        const status = await machine.must(command, 'shoal', String(number), 'status', '--json');
        outputs.push(JSON.parse(status).job.outputs);
    }
    checkEqual(`${machine.name}: so do the jobs of its three nodes`, outputs.join(), '60,60,60');
    await machine.must(command, 'down');
    await machine.node.ended;
}

async function usePackages(machine) {
    await becomeUser(machine);
    await judgeCash(machine, 'shoal-testnet');
    machine.timeoutMs = 300000; // for a whole recipe
    await followRecipes((lines) => machine.must('sh', '-ec', lines), machine.root);
}

async function useArchive(machine) {
    await becomeUser(machine);
    await machine.must('sh', '-ec', 'cd; tar -xf /shoal.tar.gz; shoal-*/install; rm -r shoal-*');
    await judgeCash(machine, '/home/ana/.local/bin/shoal-testnet');
}

await script('installed_testnet', async () => {
    const reason = await enterOwnNetwork(import.meta.filename);
    if (reason !== '')
        return skip('the installed testnet', reason);
    execFileSync('ip', ['link', 'set', 'lo', 'up']);
    await Chroot.with('testnet-package', usePackages);
    return Chroot.with('testnet-archive', useArchive);
});
