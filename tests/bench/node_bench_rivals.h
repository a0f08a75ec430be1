// The measures of node_bench beside ckpool and the DATUM gateway. They replace the usual ones if
// SHOAL_CKPOOL or SHOAL_DATUM names a program; SHOAL_BITCOIND must then name Bitcoin Core.
// The rivals are ckolivas/ckpool and OCEAN-xyz/datum_gateway on GitHub, with the optimisations that
// their builds choose for a release. ckpool and Bitcoin Core need ZMQ. A run takes ten minutes.
//
// Each measure starts new servers. Each server has its own full node on regtest, with the same 4000
// transactions. All servers run on the first processor, the load on the last, and the full nodes on
// any. A server is suspended between its turns, because it also uses the processor while idle.
// shoal's jobs have 48 payouts and differ for each miner. A rival's jobs pay one address.
//
// - "block": the full node mines an empty block. Times begin at its log line for that block, or at
//   the first byte of its template (node_bench_tap.h).
// - "reconnect": miners that the server has seen before connect at once. The time ends when each
//   has a job and the answer to its login.
// - "submit": all servers get shares of difficulty 1e-9 for jobs with 12 branches. shoal accepts
//   them, as it does for real miners. The rivals need difficulty 1, so they hash each share and
//   then reject it, which saves them the duplicate check and the accounts. On regtest each such
//   share would be a block, so shoal uses devchain here, as in the usual measure.
// - "memory": the growth of resident memory from one miner to 9000, after four blocks. A rival's
//   growth from four blocks without these miners is subtracted.
#ifndef SHOAL_TESTS_BENCH_NODE_BENCH_RIVALS_H
#define SHOAL_TESTS_BENCH_NODE_BENCH_RIVALS_H

#include "tests/bench/node_bench_rounds.h"

#define RIVALS_MEASURES 4

bool rivals_are_named(void);
extern const struct measure rivals_measures[RIVALS_MEASURES];

#endif
