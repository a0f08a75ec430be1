// Syntax of structured values: addresses, URLs, seeds, secrets. Used by the table of keys and by
// code that parses such a value later. Does not resolve or connect to anything.
#ifndef SHOAL_NODE_CONFIG_CHECK_H
#define SHOAL_NODE_CONFIG_CHECK_H

#include "node/base/error.h"
#include "node/base/encoding/plain_text.h"
#include "node/config/config.h"
#include "node/config/values/host_port.h"

// Whether a valid address with a port has clients in the home network only. 0.0.0.0, [::] and the
// addresses of Tailscale count: a server that listens there can refuse all others.
bool config_address_is_home(const char *address);
// Removes scheme, port, path and a trailing dot from a host name, as copied from a browser.
void config_reduce_to_host(char text[CONFIG_TEXT_SIZE]);

// Completes a port without an IP address: "8080" and ":8080" become "0.0.0.0:8080".
void config_complete_address(char address[CONFIG_TEXT_SIZE]);

// These return false with the reason, without the value: "has no host".
// "0.0.0.0:3333", "[::]:3333", "unix:/path".
bool config_check_address(const char *value, struct error *wrong);
// Like config_check_address, for addresses that other machines reach: no Unix socket, no port 0.
bool config_check_socket(const char *value, struct error *wrong);
// "203.0.113.5", "[2001:db8::1]", or one of these with a port.
bool config_check_public(const char *value, struct error *wrong);
// True for a valid host name or IP address, without a port.
bool config_is_host(struct text_span text);
// http[s]://[user[:password]@]host[:port][/path]. It leaves the form of the host to http_url_check.
bool config_check_url(const char *value, struct error *wrong);
// http[s]://host[:port] as browsers send it in the header Origin: without the default port.
bool config_check_origin(const char *value, struct error *wrong);
// HOST:PORT of a node of the mainline DHT, which is used with IPv4 only.
bool config_check_host(const char *value, struct error *wrong);
// HOST, HOST:PORT, :PORT or nothing (host_port_parse_partly).
bool config_check_contact(const char *value, struct error *wrong);
// A receiver of notifications (receiver.h).
bool config_check_receiver(const char *value, struct error *wrong);
// A fall-back pool (pool_url.h).
bool config_check_pool(const char *value, struct error *wrong);

// These also complete the value in place, to the form that the node uses. A coin daemon: as
// config_check_url, but a missing scheme, btcrpc or btcstandup becomes http.
bool config_read_daemon(char url[CONFIG_TEXT_SIZE], struct error *wrong);
// A collector of traces: as config_check_url, and the path ends with /v1/traces. A missing scheme
// is http, and a missing port is then 4318.
bool config_read_collector(char url[CONFIG_TEXT_SIZE], struct error *wrong);
// A seed: as seed_name_parse, but a missing port is CONFIG_PEER_PORT.
#define CONFIG_PEER_PORT 8400
bool config_read_seed(char text[CONFIG_TEXT_SIZE], struct error *wrong);
// Appends the seeds of a list such as "--seed a.example, b:8401", each with its port. False with a
// reason that does not repeat the text, if any word is no seed.
bool config_read_seeds(const char *text, struct config_list *seeds, struct error *wrong);
// Appends a valid seed. False if the list has it already, in any case of letters, or is full.
bool config_add_seed(struct config_list *seeds, const char *seed);
// Appends the node ids in a text as lower-case hex, each once. An invitation in it stands for the
// node that created it. False with a reason that does not repeat the text.
bool config_read_lenders(const char *text, struct config_list *lenders, struct error *wrong);

// HOST:PORT or HOST:PORT/KEY: a bootstrap node and its DHT key.
struct seed_name {
    char host[CONFIG_HOST_SIZE]; // a name or an IP address; IPv6 without brackets
    uint16_t port;
    bool has_key;
    uint8_t key[32]; // zeros without one
};
// False with the reason.
bool seed_name_parse(const char *text, struct seed_name *seed, struct error *wrong);

#define CONFIG_SECRET_SIZE 32
// 64 hex digits, not all 0.
bool config_parse_secret(const char *text, uint8_t secret[CONFIG_SECRET_SIZE]);

#endif
