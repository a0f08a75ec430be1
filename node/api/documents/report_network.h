// What the documents "peers", "dht" and "chain" and the metrics read of the peer network.
#ifndef SHOAL_NODE_API_DOCUMENTS_REPORT_NETWORK_H
#define SHOAL_NODE_API_DOCUMENTS_REPORT_NETWORK_H

#include "node/api/documents/report_parts.h"
#include "node/mining/swarm/swarm.h"

struct report_network {
    struct swarm_view view;
    bool has_begun;             // the node has its identity, and view.network exists
    struct network_stats stats; // zero until then
};
void report_network_read(const struct report_sources *sources, struct report_network *network);

// "" for an unknown endpoint.
void report_endpoint_text(const struct endpoint *endpoint, char text[ENDPOINT_TEXT_SIZE]);

#endif
