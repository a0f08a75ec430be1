// The files of the dashboard, embedded in the program by embed.cmake, most also compressed. The
// dashboard server (node/api/server) chooses by the request's Accept-Encoding.
#ifndef SHOAL_NODE_WEB_WEB_H
#define SHOAL_NODE_WEB_WEB_H

#include <stddef.h>
#include <stdint.h>

struct web_file {
    const char *path; // "/" for index.html, else "/" and the path in node/web or the bare name
    const char *content_type;
    const uint8_t *data;
    size_t size;
    const uint8_t *gzip; // the data in gzip format (RFC 1952); nullptr for a PNG file
    size_t gzip_size;
};

// File i; nullptr past the end.
const struct web_file *web_file_get(size_t i);

#endif
