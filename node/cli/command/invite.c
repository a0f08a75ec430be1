// `shoal invite`: prints the invitation of a running node. Standard output has nothing else, for
// scripts; the explanation goes to standard error.
#include <stdio.h>
#include <string.h>
#include "node/client/node_client.h"
#include "node/cli/command/line.h"
#include "node/cli/command/text.h"
#include "node/config/values/invitation_text.h"

#define LOOK_MS   200
#define LOOKS_MAX 1500 // a long share-chain takes minutes to load

static bool is_true(struct json_value document, const char *name)
{
    bool value = false;
    return json_to_bool(json_get(document, name), &value) && value;
}

static void explain(struct json_value document, bool has_new_secret)
{
    char seed[INVITATION_SEED_SIZE];
    fflush(stdout);
    if (has_new_secret)
        fprintf(stderr,
                "\nThe pool has a new secret. Send this invitation now to all members who stay.\n"
                "Each pastes it in place of the old one: in Settings, or in the setting pool.\n"
                "Members who follow within four blocks lose no credit.\n");
    else
        fprintf(stderr, "\nPaste this invitation into the other node's setup page, or into the "
                        "setting pool\nof its configuration file.\n");
    if (json_to_text(json_get(document, "seed"), seed, sizeof(seed)))
        fprintf(stderr, "That node connects to this node at %s.%s\n", seed,
                is_true(document, "is_seed_local")
                    ? " That address is local; --address HOST names another one."
                    : "");
    if (is_true(document, "has_rendezvous"))
        fprintf(stderr, "It searches for the pool's nodes in BitTorrent's DHT.\n");
    if (is_true(document, "has_secret"))
        fprintf(stderr, "The invitation contains the secret of the pool: send it like a "
                        "password.\n");
}

static int print_invitation(const struct command_line *line, struct node_client *client,
                            struct json_value document)
{
    char text[INVITATION_TEXT_SIZE];
    if (!json_to_text(json_get(document, "invitation"), text, sizeof(text))) {
        json_to_text(json_get(document, "problem"), text, sizeof(text));
        return command_fail(EXIT_FAILED, "no invitation: %s; see \"shoal invite --help\"", text);
    }
    if (command_line_has(line, "json"))
        return command_print_answer(
            line,
            &(struct command_answer){"invitation", document, node_client_text(client), nullptr});
    printf("%s\n", text);
    explain(document, command_line_has(line, "new-secret"));
    return EXIT_OK;
}

static struct json *get_invitation(const struct command_line *line, struct node_client *client,
                                   struct error *error)
{
    struct json_writer *request = node_client_request(client, "invitation");
    if (command_line_has(line, "address"))
        json_write_text(request, "address", command_line_value(line, "address"));
    return node_client_answer(client, error);
}

static bool read_invitation(const struct json *json, struct invitation *invitation)
{
    char text[INVITATION_TEXT_SIZE];
    struct error ignored;
    return json != nullptr &&
           json_to_text(json_get(json_root(json), "invitation"), text, sizeof(text)) &&
           invitation_text_read(text_span_of(text), invitation, &ignored) == INVITATION_OK;
}

// Returns the invitation of the restarted node.
static struct json *replace_secret(const struct command_line *line, struct node_client *client,
                                   const struct invitation *old, struct error *error)
{
    struct json_writer *request = node_client_request(client, "settings/seeds");
    json_write_text(request, "mode", "save");
    json_write_text(request, "new_secret", "1");
    struct json *json = node_client_answer(client, error);
    if (json == nullptr)
        return nullptr;
    json_free(json);
    for (int looks = 0; looks < LOOKS_MAX; looks++) {
        struct invitation fresh;
        node_client_pause(client, LOOK_MS);
        json = get_invitation(line, client, error);
        bool is_new = read_invitation(json, &fresh) && strcmp(fresh.secret, old->secret) != 0;
        invitation_clear(&fresh);
        if (is_new)
            return json;
        json_free(json);
    }
    error_set(error, "the node has not returned with a new invitation; check its log, and then run "
                     "\"shoal invite\"");
    return nullptr;
}

int command_invite(struct command_line *line)
{
    struct error error;
    struct node_client *client = node_client_open(line->config.data, &error);
    if (client == nullptr)
        return command_fail_unreached(line, error.text);
    struct invitation old;
    struct json *json = get_invitation(line, client, &error);
    // A node that cannot invite keeps its secret, since no member could follow it.
    if (command_line_has(line, "new-secret") && read_invitation(json, &old)) {
        json_free(json);
        json = replace_secret(line, client, &old, &error);
    }
    invitation_clear(&old);
    int status = json == nullptr ? command_fail(EXIT_FAILED, "%s", error.text)
                                 : print_invitation(line, client, json_root(json));
    json_free(json);
    node_client_close(client);
    return status;
}
