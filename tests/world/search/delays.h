// Every delay that the judge allows, with the page of docs/ or the source file that states it.
// A rule adds them up. Any other tolerance is a constant in that rule.
#ifndef SHOAL_TESTS_WORLD_SEARCH_DELAYS_H
#define SHOAL_TESTS_WORLD_SEARCH_DELAYS_H

#include "tests/world/world.h"

// Not from the docs: the judge reads a status this often, and a device dials within this time.
#define DELAY_LOOK (30 * SECOND)

// full-nodes.md, "Slow and lagging full nodes"
#define DELAY_DAEMON_SILENT  MINUTE // until the work ends, or until the next call gets through
#define DELAY_DAEMON_SYNCING MINUTE // two levels behind its own headers
// choice-of-work.md, "A full node that is behind"; for the polls, p2p.md, "Borrowed templates"
#define DELAY_DAEMON_BEHIND  (10 * MINUTE) // two levels behind the node's headers
#define DELAY_DAEMON_STILL   (10 * MINUTE) // without a new tip, until the node asks its peers
#define DELAY_DAEMON_STALLED (30 * MINUTE) // age of its tip, if it is six levels behind
#define DELAY_DAEMON_PAUSE   (45 * MINUTE) // without a new tip, on the main network of Litecoin
#define DELAY_HEADERS_POLL   MINUTE
#define DELAY_AUX_BEHIND     (20 * MINUTE) // without a new tip
#define DELAY_AUX_CRAWL      (40 * MINUTE) // with fewer than six blocks
// choice-of-work.md, "The alert": a tenth of the period, with ten-minute and with faster blocks
#define DELAY_WASTE_SLOW (36 * MINUTE)
#define DELAY_WASTE_FAST (12 * MINUTE)

// borrowing.md, "Sources"; for the return, p2p.md, "More peers"
#define DELAY_LENDER_RETURN MINUTE
#define DELAY_LENDER_LOST   MINUTE // its template, or a header that no peer follows, stays in use
// p2p.md, "Borrowed templates"
#define DELAY_LENDER_BAR (10 * MINUTE) // after a lost block; doubles with each further loss
// borrowing.md, "Found blocks"
#define DELAY_HANDED_BLOCK (45 * SECOND) // until a block counts as not delivered

// fall-back.md, "When miners switch"
#define DELAY_FALL_BACK_AFTER  (20 * SECOND)
#define DELAY_FALL_BACK_RETURN (5 * MINUTE) // the default, and the longest that a story sets
#define DELAY_FALL_BACK_NONE   MINUTE // until miners without work are disconnected, or mine solo
// choice-of-work.md, "How a split works"
#define DELAY_SPLIT_TURN (10 * MINUTE)
// upstream.md, "Connections"
#define DELAY_FALL_BACK_RETRY  (2 * MINUTE)
#define DELAY_FALL_BACK_STUCK  (5 * MINUTE)  // two minutes, and the waits for two jobs
#define DELAY_FALL_BACK_SILENT (10 * MINUTE) // a pool keeps the connection, and sends no job
// choice-of-work.md, "A pool that may not pay a miner"
#define DELAY_MERGED_MARK (2 * MINUTE)
// choice-of-work.md, "Rejected shares"
#define DELAY_SUSPENSION (10 * MINUTE)
// devices.md, "The backup pool"
#define DELAY_BACKUP (4 * MINUTE) // until a device without work mines there
// upstream.md, "Diverted miners"
#define DELAY_DIVERSION (10 * MINUTE) // a device that no pool has served mines solo
// stratum/devices/device.c: from the last entry of an outgrown device to its first job of the pool
#define DELAY_RECALL (4 * MINUTE)

// The slowest switch to the next source: a lender's daemon stops answering, its last template
// expires, and the miners wait before they leave.
#define DELAY_SWITCH (DELAY_DAEMON_SILENT + DELAY_LENDER_LOST + DELAY_FALL_BACK_AFTER + DELAY_LOOK)

// jobs.md, "No header twice": vardiff's rise after a silence can use up the lead of the jobs' time
#define DELAY_VARDIFF_RISE (10 * SECOND)
// stratum/devices/screening.c
#define DELAY_VERDICT       (5 * MINUTE)   // until a device that fails on the coinbase is named
#define DELAY_VERDICT_MIN   (155 * SECOND) // of silence on long jobs, in five rounds
#define DELAY_FIRST_CONTROL (16 * MINUTE)  // for a device that seems slow at a fixed difficulty
#define DELAY_VERDICT_LASTS HOUR
#define DELAY_CONTROL       (30 * SECOND) // a solo job for a device that has sent no share
// VIEW_REFUSAL_LASTS_MS in node/view/problems/finders/devices.c
#define DELAY_DEVICE_PROBLEM (15 * MINUTE) // after the last refusal

// p2p.md, "Clocks": a clock that is off by less costs nothing, and is not reported
#define DELAY_CLOCK (30 * SECOND)
// With fewer than three peers, it takes DELAY_OLD_TIPS blocks of this age to reveal a wrong clock.
#define DELAY_OLD_TIP  (10 * MINUTE)
#define DELAY_OLD_TIPS 10
// protocol.md, "Time"
#define DELAY_LINK_AHEAD MINUTE        // a link that is further ahead of the clock is held
#define DELAY_LINK_HELD  (10 * MINUTE) // and one that is further ahead than this is ignored
// CREDIT_DELAY_S in node/view/money/credited.c
#define DELAY_CREDIT (10 * MINUTE) // from a share to the link that credits it

// joining.md, "While you are alone"
#define DELAY_ALONE (2 * MINUTE)
// node/mining/line_doubt.h
#define DELAY_PEER_SILENT  (95 * SECOND) // until unanswered pings end a connection
#define DELAY_PEER_STAYS   (10 * MINUTE) // until its loss begins a further doubt
#define DELAY_PEERS_RETURN (10 * MINUTE) // after the new level that ends an outage
#define OUTAGE_SPACINGS    3
// joining.md, "Open the peer port": by rendezvous, after a start or a new address
#define DELAY_MEETING (6 * MINUTE)
// p2p.md, "Seeds": a node without peers asks its seeds this often
#define DELAY_SEED_RETRY (15 * SECOND)
// p2p.md, "Own address"
#define DELAY_ADDRESS_CHECK (32 * MINUTE) // until the next check, and for its four requests

// architecture.md, "Durability"; the book of miners is put into the store once a minute
#define DELAY_SAVE (90 * SECOND)
// p2p.md, "Seeds": a node is saved once its record has an address
#define DELAY_PEERS_SAVE (2 * MINUTE)

// events.md, "Events"
#define DELAY_NOTIFY        MINUTE
#define DELAY_NOTIFY_BLOCKS (10 * MINUTE) // between two messages about blocks
#define DELAY_WORKER_RETURN (30 * MINUTE)
#define DELAY_WORKER_BACK   (2 * MINUTE)
// api-reference.md, "WorkerState"
#define DELAY_WORKER_SILENT (5 * MINUTE)
// ledger.md, "Lost blocks": a verdict waits for the coin's next blocks. hashing.c finds two by
// then.
#define DELAY_BLOCK_LOST (450 * SECOND)
#define DELAY_RACE       (30 * SECOND) // a rival block found later than this is not part of a race

// For a node to notice a failure or its end, and to say so.
#define DELAY_NOTICE                                                                               \
    (DELAY_DAEMON_SILENT + DELAY_LENDER_LOST + DELAY_ALONE + DELAY_NOTIFY + DELAY_LOOK)

#endif
