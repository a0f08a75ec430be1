// Functions for the edits of the cards of Settings. Functions that return bool return false after
// they have added a problem, which names `member` of the request.
#ifndef SHOAL_NODE_API_SETTINGS_CARD_H
#define SHOAL_NODE_API_SETTINGS_CARD_H

#include "node/api/settings/settings.h"
#include "node/config/values/invitation.h"

#define SETTINGS_TEXT_SIZE (SETTINGS_TEXT_MAX + 1)

// settings.c
// A member of the running card's request.
struct json_value settings_value(const struct settings_change *change, const char *member);
// Copies a member as it was sent, or "". True if the request has it.
bool settings_member(const struct settings_change *change, const char *member,
                     char out[SETTINGS_TEXT_SIZE]);
// Like settings_member, but strips surrounding blanks and a pair of quotes.
bool settings_member_plain(const struct settings_change *change, const char *member,
                           char out[SETTINGS_TEXT_SIZE]);
// A check box is "0" or "1"; CONFIG_AUTO if the request lacks it.
enum config_choice settings_member_switch(const struct settings_change *change, const char *member);
bool settings_refuse(struct settings_change *change, int status, const char *member,
                     const char *format, ...) __attribute__((format(printf, 4, 5)));
// settings_refuse with status 400.
bool settings_fail(struct settings_change *change, const char *member, const char *text);
// False with the problem if the key is locked, except at the first start.
bool settings_check_lock(struct settings_change *change, const char *member, const char *key);
// Refuses a key that settings_key does not list, or that is locked. "" restores the default.
bool settings_set(struct settings_change *change, const char *member, const char *key,
                  const char *value);
// Sets a key to the text of a member, if the request has it.
bool settings_set_member(struct settings_change *change, const char *member, const char *key);
bool settings_set_list(struct settings_change *change, const char *member, const char *key,
                       const struct config_list *list);
// True if a flag, the environment or the configuration file sets the key.
bool settings_is_overridden(const struct settings_change *change, const char *key);
// The configuration that has the value of a key, after the edits so far.
const struct config *settings_holder(const struct settings_change *change, const char *key);
// The proxy for tests: the edited one, or else the running node's; "" for none.
const char *settings_trial_proxy(const struct settings_change *change);
// True if `fresh` differs from `before` in any key.
bool settings_has_changes(const struct settings_change *change);
// Reads the certificate, which the dashboard's server needs when a change restarts it.
bool settings_read_certificate(struct settings_change *change);
// Saves a file in the form of CONFIG_SETUP_FILE at once.
bool settings_write(struct settings_change *change, const char *path, const struct config *setup);

// daemon.c
// Sets the daemon of change->pool from the members url, user and password.
bool settings_daemon_edit_typed(struct settings_change *change);
// True if the request chooses no daemon.
bool settings_daemon_has_none(const struct settings_change *change);
// Removes the daemon of one coin, whose templates the node then borrows.
bool settings_daemon_edit_none(struct settings_change *change, bool is_aux);
// Asks the daemon of the edits so far for its chain, and sets change->daemon.
bool settings_daemon_detect(struct settings_change *change);
// Sets the daemon on this machine. Without one, nothing changes and there is no problem.
bool settings_daemon_edit_local(struct settings_change *change);
// Like settings_daemon_edit_local, after a change of coin. Fails if the resulting daemon appears to
// follow another chain.
bool settings_daemon_edit_other_coin(struct settings_change *change);
// Whether the daemon of change->fresh runs the chain of change->pool.
bool settings_daemon_test(struct settings_change *change);
// Reads the anchor of a new pool from the daemon that the node would use after the edits so far.
bool settings_daemon_anchor(struct settings_change *change, struct pool *pool);
// Removes the keys of the first or second coin's daemon, or copies them if `from` is not nullptr.
void settings_daemon_replace(struct config *setup, const struct config *from, bool is_aux);

// loans.c
// Adds the maker of an invitation to the trusted lenders, if the member trust asks for that.
bool settings_loans_trust_maker(struct settings_change *change,
                                const struct invitation *invitation);
// Describes what change->fresh mines without a daemon, in words that follow "the node".
const char *settings_loans_describe(const struct settings_change *change);

// new_pool.c
// Makes a pool of this chain from the members pool_name and hashrate. chain: nullptr if the daemon
// has a problem; the members are then only checked, and the result is false.
bool settings_new_pool_make(struct settings_change *change, const struct chain_params *chain,
                            struct pool *pool);

// proxy.c
// True if the node has a proxy after the edits so far.
bool settings_proxy_is_set(const struct settings_change *change);
// Tests a handshake with the proxy at `url`, and sets change->result. Contacts nothing else.
bool settings_proxy_try(struct settings_change *change, const char *url);

// seeds.c
// Adds the problem that a node behind a proxy cannot search for its pool and needs a seed.
bool settings_seeds_fail_behind_proxy(struct settings_change *change);
// Takes secret, rendezvous and a trusted maker from an invitation. `member` names the request
// member that contained the invitation.
bool settings_seeds_follow(struct settings_change *change, const char *member,
                           const struct invitation *invitation);
// Refuses an invitation to the current pool that would remove its secret. It may be from the time
// before the pool became private, and this node may have the only copy of the secret.
bool settings_seeds_check_private(struct settings_change *change, const char *member,
                                  const struct invitation *invitation);
// True if first-node is in force after the change. Call it in a test.
bool settings_is_first_node(const struct settings_change *change);
bool settings_seeds_create_secret(struct settings_change *change, const char *member);
// Sets the keys of the members rendezvous, first_node, private and secret.
bool settings_seeds_edit_switches(struct settings_change *change);
// Sets the seeds from the text of the member seeds: a list of them, or an invitation to the pool.
bool settings_seeds_edit(struct settings_change *change, const char *text);
// Appends the seeds that the list lacks, as far as it has room.
void settings_seeds_add(struct config_list *seeds, const struct config_list *more);
void settings_seeds_add_invited(struct config_list *seeds, const struct invitation *invitation);
// Whether change->fresh lets the node find the other nodes of change->pool.
bool settings_seeds_test(struct settings_change *change, bool must_answer);

#endif
