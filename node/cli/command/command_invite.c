// `shoal invite`: prints the invitation of a running node. Standard output has nothing else, for
// scripts; the explanation goes to standard error.
#include <stdio.h>
#include "node/client/node_client.h"
#include "node/cli/command/command_line.h"
#include "node/cli/command/command_text.h"
#include "node/config/invitation.h"

static bool is_true(struct json_value document, const char *name)
{
    bool value = false;
    return json_to_bool(json_get(document, name), &value) && value;
}

static void explain(struct json_value document)
{
    char seed[INVITATION_SEED_SIZE];
    fflush(stdout);
    fprintf(stderr,
            "\nPaste this invitation into the other node's setup page, or pass it to --pool.\nWith "
            "--pool, a node that has no full node also needs --borrow-templates 1.\n");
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
            line, &(struct command_answer){"invitation", document, node_client_text(client), NULL});
    printf("%s\n", text);
    explain(document);
    return EXIT_OK;
}

int command_invite(struct command_line *line)
{
    struct error error;
    struct node_client *client = node_client_open(line->config.data, &error);
    if (client == NULL)
        return command_fail_unreached(line, error.text);
    struct json_writer *request = node_client_request(client, "invitation");
    if (command_line_has(line, "address"))
        json_write_text(request, "address", command_line_value(line, "address"));
    struct json *json = node_client_answer(client, &error);
    int status = json == NULL ? command_fail(EXIT_FAILED, "%s", error.text)
                              : print_invitation(line, client, json_root(json));
    json_free(json);
    node_client_close(client);
    return status;
}
