#include "node/io/net/proxy_header.h"

#include <stdio.h>
#include <string.h>
#include "node/io/net/uv_state.h"

#define TEXT_SIZE_MAX PROXY_HEADER_START_SIZE // including the line end
#define HEAD_SIZE     16                      // of version 2, before the addresses
#define COMMAND_LOCAL 0x20
#define COMMAND_PROXY 0x21
#define FAMILY_TCP4   0x11
#define FAMILY_TCP6   0x21
#define TCP4_SIZE     12 // two addresses, two ports
#define TCP6_SIZE     36

static const char text_begin[] = "PROXY ";
static const uint8_t binary_begin[] = {'\r', '\n', '\r', '\n', 0,   '\r',
                                       '\n', 'Q',  'U',  'I',  'T', '\n'};

const char *proxy_header_result_text(enum proxy_header_result result)
{
    switch (result) {
    case PROXY_HEADER_OK:
        return "complete";
    case PROXY_HEADER_SHORT:
        return "incomplete";
    case PROXY_HEADER_MISSING:
        return "no PROXY header: this port accepts only load balancers that send one";
    case PROXY_HEADER_BAD_LINE:
        return "malformed line of PROXY protocol version 1";
    case PROXY_HEADER_BAD_COMMAND:
        return "unknown version or command of the PROXY protocol";
    case PROXY_HEADER_BAD_LENGTH:
        return "PROXY header too short for its addresses";
    }
    return "";
}

// Version 1: "PROXY TCP4 192.0.2.1 198.51.100.1 40312 3333\r\n".

// Returns the text up to the next space or the end; it may be empty.
static char *read_word(char **at)
{
    char *word = *at;
    size_t size = strcspn(word, " ");
    *at = word[size] == ' ' ? word + size + 1 : word + size;
    word[size] = '\0';
    return word;
}

static bool read_address(const char *ip, const char *port, int family, struct net_address *address)
{
    char text[TEXT_SIZE_MAX + 4];
    struct net_target target;
    snprintf(text, sizeof(text), family == AF_INET6 ? "[%s]:%s" : "%s:%s", ip, port);
    if (!net_target_parse(text, &target) || target.path != nullptr || target.is_any_family ||
        target.address.ss_family != family)
        return false;
    net_address_from_socket((const struct sockaddr *)&target.address, address);
    return true;
}

static bool read_words(char *at, struct net_address *source)
{
    const char *protocol = read_word(&at);
    if (strcmp(protocol, "UNKNOWN") == 0)
        return true; // the rest of the line is ignored
    int family = strcmp(protocol, "TCP4") == 0 ? AF_INET : AF_INET6;
    const char *from = read_word(&at);
    const char *to = read_word(&at);
    const char *from_port = read_word(&at);
    const char *to_port = read_word(&at);
    struct net_address address, destination;
    if ((family == AF_INET6 && strcmp(protocol, "TCP6") != 0) || *at != '\0' ||
        !read_address(from, from_port, family, &address) ||
        !read_address(to, to_port, family, &destination))
        return false;
    *source = address;
    return true;
}

static enum proxy_header_result read_text(const uint8_t *bytes, size_t size,
                                          struct net_address *source, size_t *header_size)
{
    char line[TEXT_SIZE_MAX + 1];
    size_t kept = size < TEXT_SIZE_MAX ? size : TEXT_SIZE_MAX;
    memcpy(line, bytes, kept);
    line[kept] = '\0';
    char *end = strstr(line, "\r\n");
    if (end == nullptr)
        return kept < TEXT_SIZE_MAX && strlen(line) == kept ? PROXY_HEADER_SHORT
                                                            : PROXY_HEADER_BAD_LINE;
    *end = '\0';
    *header_size = (size_t)(end - line) + 2;
    return read_words(line + strlen(text_begin), source) ? PROXY_HEADER_OK : PROXY_HEADER_BAD_LINE;
}

// Version 2: signature, u8 version and command, u8 family, u16 size of the rest: addresses,
// ports, and extensions, which are ignored

static void read_binary_source(uint8_t family, const uint8_t *body, struct net_address *source)
{
    if (family == FAMILY_TCP4) {
        source->ip = ip_v4(body);
        source->port = (uint16_t)(body[8] << 8 | body[9]);
    } else {
        source->ip = ip_v6(body);
        source->port = (uint16_t)(body[32] << 8 | body[33]);
    }
    source->is_unix = false;
}

static enum proxy_header_result read_binary(const uint8_t *bytes, size_t size,
                                            struct net_address *source, size_t *header_size)
{
    if (size < HEAD_SIZE)
        return PROXY_HEADER_SHORT;
    uint8_t command = bytes[12];
    uint8_t family = bytes[13];
    size_t body_size = (size_t)bytes[14] << 8 | bytes[15];
    size_t source_size = command != COMMAND_PROXY ? 0
                         : family == FAMILY_TCP4  ? TCP4_SIZE
                         : family == FAMILY_TCP6  ? TCP6_SIZE
                                                  : 0;
    if (command != COMMAND_LOCAL && command != COMMAND_PROXY)
        return PROXY_HEADER_BAD_COMMAND;
    if (body_size < source_size)
        return PROXY_HEADER_BAD_LENGTH;
    if (size < HEAD_SIZE + source_size)
        return PROXY_HEADER_SHORT;
    if (source_size > 0)
        read_binary_source(family, bytes + HEAD_SIZE, source);
    *header_size = HEAD_SIZE + body_size;
    return PROXY_HEADER_OK;
}

// Compares as many bytes as there are.
static bool begins_with(const uint8_t *bytes, size_t size, const void *begin, size_t begin_size)
{
    return memcmp(bytes, begin, size < begin_size ? size : begin_size) == 0;
}

enum proxy_header_result proxy_header_read(const uint8_t *bytes, size_t size,
                                           struct net_address *source, size_t *header_size)
{
    if (begins_with(bytes, size, text_begin, strlen(text_begin)))
        return size < strlen(text_begin) ? PROXY_HEADER_SHORT
                                         : read_text(bytes, size, source, header_size);
    if (begins_with(bytes, size, binary_begin, sizeof(binary_begin)))
        return read_binary(bytes, size, source, header_size);
    return PROXY_HEADER_MISSING;
}
