// Command line of devchain, parsed and validated.
#ifndef SHOAL_TESTNET_DEVCHAIN_SETTINGS_H
#define SHOAL_TESTNET_DEVCHAIN_SETTINGS_H

#include <stdint.h>
#include "node/base/error.h"
#include "node/base/telemetry/log.h"
#include "testnet/common/options.h"
#include "testnet/devchain/daemon.h"

struct devchain_settings {
    struct daemon_options daemon;
    const char *bind;
    uint16_t port;
    char password[512];     // "user:password"; empty with a cookie or without authentication
    char cookie_path[4096]; // empty if no cookie is written
    bool is_open;           // no authentication
    enum fault_kind fault;
    bool is_print_anchor;
    enum log_level log_level;
    enum log_form log_form;
};

extern const struct option_set settings_options;

// OPTIONS_BAD: `error` contains the option, its value and what is valid. Texts are views of argv.
enum options_result settings_read(int argc, char *const *argv, struct devchain_settings *settings,
                                  struct error *error);

#endif
