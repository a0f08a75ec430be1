// Stories run on test chains, where no release of a full node is too old or has left Bitcoin, and
// no lead proves that one has stalled. These changes of the node's inputs give it the rules of a
// main network for all three.
#ifndef SHOAL_TESTS_WORLD_SEARCH_MAIN_RULES_H
#define SHOAL_TESTS_WORLD_SEARCH_MAIN_RULES_H

#define MAIN_RULES_OLD_VERSION 1 // this release lacks a consensus rule

// Each story has its own process. Call it before the first node starts.
void main_rules_use(void);

#endif
