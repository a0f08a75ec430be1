// Messages of the DHT inside sealed datagrams (docs/protocol/wire.md, Requests and answers):
// msgpack arrays, one layout for all requests and one for all answers. Unknown trailing elements
// are skipped. Zeros may follow the array as padding. Pure functions.
//
//   request = [method, flags, key bin(0|32), port, value bin]
//   answer  = [status, token, asker bin(6|18), record bin, nodes4 bin(46 n), nodes6 bin(58 n),
//              [value bin, ...]]
//   a node of nodes4 or nodes6 = u64 first bits of the id (most significant byte first),
//              bytes(32) dht key, bytes(4 or 16) address, u16 port
//
// Flags: 1 the requester is reachable, 2 it wants our record, 4 nodes4, 8 nodes6.
#ifndef SHOAL_DHT_KADEMLIA_MESSAGE_H
#define SHOAL_DHT_KADEMLIA_MESSAGE_H

#include <stddef.h>
#include <stdint.h>
#include "dht/transport/contact.h"
#include "dht/transport/record.h"
#include "node/base/bytes.h"

#define MESSAGE_SIZE_MAX   1200
#define MESSAGE_NODES_MAX  16 // per family
#define MESSAGE_VALUES_MAX 4

enum dht_method {
    DHT_PING = 1,
    DHT_FIND,      // return the nodes nearest to key
    DHT_GET,       // return records under key, and the nodes nearest to it
    DHT_PUT,       // store this record under key
    DHT_DIAL_BACK, // try to connect to port at the requester's address
};

enum dht_status {
    DHT_OK,
    DHT_REFUSED,      // the record is invalid, or does not belong under this key
    DHT_TOKEN_WANTED, // repeat with the token of this answer
    DHT_FULL,
    DHT_OLD,         // a record with a higher seq is stored
    DHT_UNREACHABLE, // DHT_DIAL_BACK: the connection failed
    DHT_UNKNOWN,     // a method of a later version
    DHT_OTHER_POOL,  // the request was made for another pool; sealed without a pool id
};

// Flags of a request.
enum dht_flag {
    DHT_CAN_BE_REACHED = 1,
    DHT_WANTS_RECORD = 2,
    DHT_WANTS_IPV4 = 4,
    DHT_WANTS_IPV6 = 8
};

struct dht_request {
    unsigned method; // enum dht_method, or a method of a later version
    unsigned flags;
    struct hash256 key; // zeros if the request has none
    uint16_t port;
    struct bytes_view value;
};

struct dht_answer {
    unsigned status;
    uint64_t token; // for the next request from the same address
    struct endpoint
        requester; // the requester's address as the answering node sees it; no family: not given
    struct bytes_view record;
    struct hint nodes[2 * MESSAGE_NODES_MAX];
    size_t nodes_count;
    struct bytes_view values[MESSAGE_VALUES_MAX];
    size_t values_count;
};

// At most 512 bytes with a value of RECORD_SIZE_MAX.
void dht_request_encode(const struct dht_request *request, struct buffer *out);
bool dht_request_decode(const void *data, size_t size, struct dht_request *request);

// Shortens the answer to size_max bytes: removes the last nodes first, then values, then the
// record. False if it is still too large; then *out is unchanged.
bool dht_answer_encode(const struct dht_answer *answer, size_t size_max, struct buffer *out);
// Pointers in the answer point into data. Nodes with port 0 are left out.
bool dht_answer_decode(const void *data, size_t size, struct dht_answer *answer);

#endif
