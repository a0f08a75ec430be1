// A change of the configuration from the page Settings. A card of the page edits some keys of
// CONFIG_SETUP_FILE. The result is written beside that file, read as a start would read it, and
// tested against daemons, seeds or pools. actions/operate_settings.c then puts the file in place
// and applies the keys.
//
// Flags, environment and the configuration file override the browser, so their keys are locked.
#ifndef SHOAL_NODE_API_SETTINGS_SETTINGS_H
#define SHOAL_NODE_API_SETTINGS_SETTINGS_H

#include "node/api/routing/parameter.h"
#include "node/base/error.h"
#include "node/base/plain_text.h"
#include "node/config/config_setup.h"
#include "node/io/certificate.h"
#include "node/io/http/http_request.h"
#include "sharechain/pool.h"

#define SETTINGS_TEXT_MAX    8192 // bytes of a member of the request
#define SETTINGS_RESULT_SIZE 512
#define SETTINGS_HOST_SIZE   256

struct settings_change;

// Both functions block, and return false with change->problem.
struct settings_card {
    bool (*edit)(struct settings_change *change);
    bool (*test)(struct settings_change *change); // of `fresh`; sets `result`. NULL: no test
    bool needs_restart;
};
extern const struct settings_card settings_daemon, settings_aux_daemon, settings_pool,
    settings_seeds, settings_fall_back, settings_prices, settings_hosts;

// Has copies of all that it uses, so that any thread can run it.
struct settings_change {
    const struct settings_card *card;
    bool is_test; // nothing is to be saved
    struct buffer request_text;
    struct json *request;
    // How the request has reached the node; zeros on the control socket.
    struct http_request route;                                                 // without its texts
    char host[SETTINGS_HOST_SIZE], origin[SETTINGS_HOST_SIZE], connection[32]; // header fields
    int argc;
    const char *const *argv;
    struct config running;
    struct pool pool; // the running one; after settings_pool's edit, the new one

    struct config before;                 // all layers, as the files are now
    struct config setup;                  // CONFIG_SETUP_FILE alone, with the edits
    struct config fresh;                  // all layers, with the edits
    struct pool left;                     // by settings_pool
    bool is_return;                       // to an earlier pool, with its seeds
    struct certificate_files certificate; // by settings_hosts
    char path[CONFIG_PATH_SIZE];          // of CONFIG_SETUP_FILE
    char result[SETTINGS_RESULT_SIZE];    // sentences for the operator
    struct api_problem problem;
};

// `request` is a JSON object; it is copied. The caller fills the other inputs.
struct settings_change *settings_change_new(const struct settings_card *card,
                                            struct text_span request);
void settings_change_free(struct settings_change *change);
// Edits and tests; blocks for seconds. Unless there is a problem or it is only a test,
// private_file_commit of change->path then saves the change.
void settings_change_run(struct settings_change *change);

// The i-th key that a browser may set; NULL past the end.
const char *settings_key(size_t i);
// True with a sentence if a higher layer sets this key, or a key that belongs to it.
bool settings_is_locked(const struct config *config, const char *key, struct error *sentence);

#endif
