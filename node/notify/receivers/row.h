// What operators see of a receiver. delivery.c fills it, and notify.h hands it out.
#ifndef SHOAL_NODE_NOTIFY_RECEIVERS_ROW_H
#define SHOAL_NODE_NOTIFY_RECEIVERS_ROW_H

#include "node/base/schema/sink.h"

#define NOTIFY_ID_SIZE 17 // 16 hex digits

// For operators only: it has mail addresses, chats and messages from external servers.
struct notify_failure {
    char text[256], advice[400];
};

// The row of a receiver, without secrets.
extern const struct schema notify_receiver_schema;

#endif
