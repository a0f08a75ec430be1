// A club has one Litecoin Core (regtest, with MWEB). Its node is drained, and so makes no jobs. The
// member that borrows from it must still follow the chain, and get its blocks delivered.
import { activateMweb, Litecoind } from '../lib/daemons.mjs';
import { WAIT_S, checkEqual, checkReached, script } from '../lib/checks.mjs';
import { Cluster } from '../lib/cluster.mjs';
import { Rig, steadyPool } from '../lib/rig.mjs';
import { shoal } from '../lib/shoal.mjs';

const BLOCKS = 3;

await script('drained_lender', async () => {
    const daemon = await Litecoind.make('litecoind');
    await daemon.start();
    const { rpc } = daemon;
    await rpc.call('createwallet', '');
    const address = await rpc.call('getnewaddress');
    await activateMweb(rpc, address, 1);
    await rpc.call('generatetoaddress', 1, address);

    const pool = await steadyPool('club', daemon, { 'easiest-bits': '200fffff' });
    const club = new Cluster('club', daemon, pool);
    const flags = { secret: (await shoal('pool', 'secret')).out.trim(), rendezvous: 0 };
    const lender = await club.add(flags);
    await lender.start();
    club.seed = (await lender.report('dht')).own.seed;
    const borrower = await club.add({ ...flags, 'borrow-templates': 1 });
    borrower.daemons = [];
    delete borrower.flags['daemon-cookie'];
    await borrower.start();
    const rig = await Rig.connect(borrower, pool, { user: club.users[1].address });

    // A self-check that is due would fetch the headers, too.
    await checkReached("the lender's first self-check has passed", WAIT_S,
        async () => (await lender.ask('status')).self_check.state === 'valid');
    await shoal('drain', '--data', lender.data);
    for (let i = 1; i <= BLOCKS; i++) {
        const [tip] = await rpc.call('generatetoaddress', 1, address);
        await checkReached(`the borrower mines on new block ${i}`, WAIT_S,
            async () => (await borrower.ask('status')).job?.prev === tip);
    }
    const height = await rpc.call('getblockcount');
    await rig.block();
    checkEqual('its block extends the chain', await rpc.call('getblockcount'), height + 1);
    checkEqual('the lender is still drained', (await lender.ask('status')).choice.code, 'drained');
});
