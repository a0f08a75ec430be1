// Blocking writes to a file descriptor.
#ifndef SHOAL_NODE_IO_DESCRIPTOR_H
#define SHOAL_NODE_IO_DESCRIPTOR_H

#include <stddef.h>

// Continues after a partial write or a signal. False if a write fails; errno has the reason.
bool descriptor_write_all(int file, const void *data, size_t size);

#endif
