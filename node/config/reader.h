// State shared by the readers of file, environment and flags. A later layer overrides an earlier
// one; within one layer only lists may be set more than once. Used only inside
// node/config.
#ifndef SHOAL_NODE_CONFIG_READER_H
#define SHOAL_NODE_CONFIG_READER_H

#include "node/base/error.h"
#include "node/base/encoding/plain_text.h"
#include "node/base/text/typed_price.h"
#include "node/config/table.h"

struct config_reader {
    struct config *config;
    struct error *error; // the first error is kept
    enum config_layer layer;
    const char *setup_path; // nullptr: CONFIG_SETUP_FILE in the data directory
    bool skips_later_keys;  // an unknown key of CONFIG_SETUP_FILE is no error
    bool skips_damage;      // see config_read_for_restore
    struct error ambiguous; // message about the first ambiguous number
    // For each row, the currency that its price names; "": none.
    char currencies[CONFIG_ROWS_MAX][TYPED_CURRENCY_SIZE];
};

// Sets *error and returns false.
bool config_reader_fail(struct config_reader *reader, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
void config_reader_warn(struct config_reader *reader, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
// Sets a key from a value that may be in quotes. `where` is shown in errors: "shoal.conf:12".
bool config_reader_set(struct config_reader *reader, const struct config_row *row,
                       struct text_span value, const char *where);
// Sets the error for an unknown key and suggests a similar one.
bool config_reader_unknown(struct config_reader *reader, const char *name, const char *where);

// file.c: reads the INI file. False with *error. Warns if other users can read its secrets.
bool config_file_read(struct config_reader *reader, const char *path);
// Warns if all users can read this file, which contains a secret.
void config_file_warn_if_readable(struct config_reader *reader, const char *path);

// list.c: checks the URLs of a key as their client will; check.h does that for receivers. False
// with the reason, without the value. config_row_set omits this check, so that stored settings
// still open.
bool config_check_with_libcurl(const struct config_row *row, const struct config *config,
                               struct error *wrong);

// proxy.c: takes the proxy from its copy if the layers have lost it. False with *error.
bool config_keep_proxy(struct config_reader *reader, const char *setup_path);
// After all layers, switches off the keys that a proxy excludes. Always true.
bool config_apply_proxy(struct config_reader *reader);

// currencies.c: notes the currency that the price of this row names.
void config_take_currency(struct config_reader *reader, const struct config_row *row,
                          const char *price);
// Warns if two keys name different currencies. Always true.
bool config_warn_of_currencies(struct config_reader *reader);

// cross_check.c: checks the keys against each other, after all layers. False with *error.
bool config_cross_check(struct config_reader *reader);

// onion.c: after the invitation, warns of onion addresses without a proxy. Always true.
bool config_warn_of_onions(struct config_reader *reader);

// from_invitation.c: after all layers, adds the settings of an invitation in `pool`. False
// with *error if they contradict the others.
bool config_from_invitation(struct config_reader *reader);

#endif
