// Limits on external input. Limits on peer messages are in the engines that enforce them (dht/) and
// in docs/protocol/p2p.md. Sizes are in bytes unless the name says otherwise.
#ifndef SHOAL_NODE_BASE_LIMITS_H
#define SHOAL_NODE_BASE_LIMITS_H

// Pool file and configuration.
#define LIMIT_POOL_FILE_SIZE   65536
#define LIMIT_CONFIG_FILE_SIZE 262144

// Coin daemon.
#define LIMIT_RPC_REPLY_SIZE (64u << 20)
#define LIMIT_RPC_TOKENS     2000000u
#define LIMIT_TEMPLATE_TXS   65535u
#define LIMIT_DAEMONS        8
// A block must fit into the message BLOCK, in which peers get it.
#define LIMIT_TEMPLATE_BLOCK_SIZE ((8u << 20) - 1792)
// Of sorted transactions: holds 32 MB in hex, and 200 bytes of other members for each transaction
// that LIMIT_RPC_TOKENS allows, about 180,000.
#define LIMIT_TEMPLATE_TEXT_SIZE 100000000u

// Share-chain.
#define LIMIT_PENDING_BYTES        (64u << 20) // objects with missing references, all sources
#define LIMIT_PENDING_SOURCE_BYTES (48u << 10) // from one source without proven work
#define LIMIT_PROVEN_SOURCE_BYTES  (8u << 20)  // from a source whose chain has proven work
#define LIMIT_EARLY_BODY_SIZE      16384       // body without a valid link yet
#define LIMIT_VERDICTS_REMEMBERED  262144u     // invalid copies that are remembered

// Stratum.
#define LIMIT_LINE_BEFORE_SUBSCRIBE 4096
#define LIMIT_LINE_AFTER_SUBSCRIBE  8192
#define LIMIT_SESSION_SEND_BYTES    65536
#define LIMIT_SESSION_JOBS          8
// A job expires once newer templates total this size, which is more than seven Bitcoin blocks.
#define LIMIT_NEWER_TEMPLATES_SIZE 30000000u
#define LIMIT_SESSION_USERS        32768 // distinct user names counted per session
#define LIMIT_SESSION_ANSWERS_HELD 256
#define LIMIT_USER_NAME            127
#define LIMIT_WORKER_NAME          63 // the part of the user name after the address

#endif
