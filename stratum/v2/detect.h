// Detects the protocol of a new connection to the miners' port by its first bytes.
#ifndef SHOAL_STRATUM_V2_DETECT_H
#define SHOAL_STRATUM_V2_DETECT_H

#include <stddef.h>

enum v2_detected {
    V2_DETECTED_NOTHING,  // text so far: call again with more bytes
    V2_DETECTED_TEXT,     // Stratum V1, or HTTP and other protocols of text
    V2_DETECTED_V2,       // the beginning of a hello, see noise.h
    V2_DETECTED_V2_PLAIN, // Stratum V2 without encryption
    V2_DETECTED_TLS,
    V2_DETECTED_PROXY, // binary header of a load balancer
};

// `bytes` is all that the client has sent, at least one byte. A V2 hello consists of random bytes,
// so one in 10^8 is mistaken for another protocol.
enum v2_detected v2_detect(const void *bytes, size_t size);

#endif
