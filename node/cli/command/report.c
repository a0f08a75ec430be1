// `shoal report` and `shoal recording`: print the documents of the same names.
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/api/fault_report/fault_report.h"
#include "node/base/memory.h"
#include "node/cli/command/line.h"
#include "node/client/node_client.h"
#include "node/io/start_failure.h"
#include "node/io/start_mark.h"
#include "node/setup/notice.h"

// Returns the exit status, with an error unless it is EXIT_OK.
static int print_document(const struct command_line *line, struct error *error)
{
    struct node_client *client = node_client_open(line->config.data, error);
    struct json *json =
        client != nullptr ? node_client_get(client, line->command->name, error) : nullptr;
    int status = client == nullptr ? EXIT_UNREACHED : json == nullptr ? EXIT_FAILED : EXIT_OK;
    if (json != nullptr) {
        char *text = memory_new(node_client_text(client)->size, 1);
        json_to_text(json_get(json_root(json), "text"), text, node_client_text(client)->size);
        fputs(text, stdout);
        free(text);
    }
    json_free(json);
    node_client_close(client);
    return status;
}

// If the node gives no report, the reason is not printed to standard error. It may be private, and
// `docker exec -t` would merge it into the report.
int command_report(struct command_line *line)
{
    char notice[SETUP_NOTICE_SIZE];
    struct error reason = line->config_error, failure;
    bool knows_data = !error_is_set(&reason);
    if (knows_data && print_document(line, &reason) == EXIT_OK)
        return EXIT_OK;
    // A first start has had no data directory in which to save its failure.
    if (knows_data && access(line->config.data, F_OK) != 0 && line->config.config_file[0] != '\0' &&
        line->argc > 0 && !config_read(line->argc, line->argv, &line->config, &failure))
        reason = failure;
    struct buffer facts = buffer_init(SIZE_MAX);
    struct buffer text = buffer_init(SIZE_MAX);
    struct json_writer writer = json_begin_document(&facts);
    json_begin_object(&writer, "unreached");
    json_write_text(&writer, knows_data ? "reason" : "configuration_error", reason.text);
    if (knows_data && start_failure_read(line->config.data, &failure))
        json_write_text(&writer, "failed_start", failure.text);
    json_write_bool(&writer, "is_starting", knows_data && start_mark_is_set(line->config.data));
    json_write_bool(&writer, "waits_for_setup",
                    knows_data && setup_notice_read(line->config.data, notice));
    write_text(&facts, "}}");
    fault_report_write(&line->config, &facts, nullptr, (struct now){}, &text);
    fwrite(text.data, 1, text.size, stdout);
    buffer_clear(&facts);
    buffer_clear(&text);
    return command_fail(EXIT_OK, "the report is short, because the node gave none%s",
                        command_line_has_service() && geteuid() != 0
                            ? "; for the system service, use: sudo shoal report"
                            : "");
}

int command_recording(struct command_line *line)
{
    struct error error;
    struct stat file;
    if (fstat(STDOUT_FILENO, &file) == 0 && S_ISREG(file.st_mode) && file.st_size == 0)
        (void)fchmod(STDOUT_FILENO, 0600);
    int status = print_document(line, &error);
    if (status == EXIT_UNREACHED)
        return command_fail_unreached(line, error.text);
    return status == EXIT_OK ? status : command_fail(status, "%s", error.text);
}
