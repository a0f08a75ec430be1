// Messages with file descriptors between processes on this machine, over a Unix socket, and files
// in memory for data that is too large for a message. These calls block: they serve a live upgrade,
// during which the event loop must stand still, and the service manager.
#ifndef SHOAL_NODE_IO_NET_MESSAGE_H
#define SHOAL_NODE_IO_NET_MESSAGE_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"

#define NET_TEXT_MAX  1024 // bytes of a message
#define NET_FILES_MAX 200  // descriptors of a message; the kernel allows 253 (unix(7), SCM_RIGHTS)

struct net_message {
    char text[NET_TEXT_MAX]; // ends with a zero
    int files[NET_FILES_MAX];
    size_t files_count;
};
// Returns false if the other process has ended, or does not receive.
bool net_message_send(int socket, const struct net_message *message);
enum net_message_result {
    NET_MESSAGE_ARRIVED,
    NET_MESSAGE_LATE,
    NET_MESSAGE_ENDED // the other process has ended
};
// Waits at most wait_ms. The receiver owns the descriptors; there are none if this process cannot
// have all of them. Without a message, the text is "".
enum net_message_result net_message_receive(int socket, int64_t wait_ms,
                                            struct net_message *message);

// A file in memory with this content, to pass it on. -1 on failure.
int net_memory_file(const void *data, size_t size);
// Appends the content of a file and closes it. Returns false on failure.
bool net_memory_read(int file, struct buffer *out);

#endif
