// The parts of a node without sockets, whose Stratum engine has no miners. For tests and benchmarks
// of single parts and of documents; tests/world has whole nodes.
#ifndef SHOAL_TESTS_SUPPORT_IDLE_NODE_H
#define SHOAL_TESTS_SUPPORT_IDLE_NODE_H

#include "node/api/actions/http_port.h"
#include "node/api/actions/action.h"
#include "node/api/documents/document.h"
#include "node/mining/mining.h"
#include "node/mining/upgrade/upgrade.h"

struct idle_node {
    // The caller sets these before idle_node_open.
    struct config *config;
    const struct pool *pool;
    struct env env;
    struct store *store;
    struct sharechain *sharechain;

    struct net_loop *loop;
    struct stratum *stratum;
    struct node_core core;
    struct books books;
    struct mining mining;
    struct node_upgrade upgrade;
    struct view *view;
    struct access *access;   // nullptr unless a test sets it
    struct metrics *metrics; // nullptr unless a test sets it; receives the events
    struct document_sources sources;
    struct node_actions actions;
    struct http_port http_port;
};

// Makes the other parts. The node has no daemons and no peers.
void idle_node_open(struct idle_node *node);
// Frees all parts of the node, including those created before idle_node_open.
void idle_node_close(struct idle_node *node);

// The node's parts for documents, metrics and actions, including any that a test has replaced.
struct document_sources *idle_node_sources(struct idle_node *node);
// Repeats document_attempt while the document has steps left.
enum found report_write(const struct document_sources *sources, struct document_call *call,
                        struct buffer *out);

#endif
