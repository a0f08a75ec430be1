// Deliberate faults, for testing how a node handles a misbehaving daemon.
#ifndef SHOAL_TESTNET_DEVCHAIN_FAULT_H
#define SHOAL_TESTNET_DEVCHAIN_FAULT_H

#define FAULT_CHOICES                                                                              \
    "off|hang|slow|garbage|error500|empty|warmup|overpay|other-chain|reject|expired|no-peers|"     \
    "denied"
#define FAULT_METHOD_SIZE 32

enum fault_kind {
    FAULT_OFF,
    FAULT_HANG,        // accepts the request and never answers
    FAULT_SLOW,        // answers when the fault has ended
    FAULT_GARBAGE,     // HTTP 200 with bytes that are not JSON
    FAULT_ERROR500,    // HTTP 500 with an HTML page
    FAULT_EMPTY,       // HTTP 200 with an empty body
    FAULT_WARMUP,      // RPC error -28, like bitcoind while it starts
    FAULT_OVERPAY,     // the coinbasevalue of its templates is one satoshi too high
    FAULT_OTHER_CHAIN, // reports the chain "main" and builds templates on an unknown block
    FAULT_REJECT,      // submitblock answers bad-cb-amount
    FAULT_EXPIRED,     // RPC error -100, like a release of Bitcoin Cash Node after its last day
    FAULT_NO_PEERS,    // RPC error -9 for templates, like a daemon that has lost its last peer
    FAULT_DENIED,      // HTTP 403 after the login, like bitcoind for a call outside rpcwhitelist
};

struct fault {
    enum fault_kind kind;
    char method[FAULT_METHOD_SIZE]; // only this RPC is affected; empty: all but devfault and stop
};

bool fault_from_text(const char *text, enum fault_kind *kind);
const char *fault_text(enum fault_kind kind);
// True if a call of this method is affected.
bool fault_hits(const struct fault *fault, const char *method);

#endif
