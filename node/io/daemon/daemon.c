#include "node/io/daemon/daemon.h"
#include <assert.h>
#include <stdio.h>
#include <string.h>
#include "node/base/addresses/url.h"
#include "node/base/limits.h"
#include "node/base/memory.h"
#include "node/base/private.h"
#include "node/coin/test_networks.h"
#include "node/io/daemon/conf.h"

// The usual port may belong to another coin's daemon, which logs each wrong login, but no call
// without one. After this pause, the probes need the rest of a minute to try all cookie files.
#define LOGIN_PAUSE_MS 45000
#define DETAIL_SIZE    256 // of libcurl's messages

static void show_url(struct daemon_client *client)
{
    int size_max = (int)(sizeof(client->shown) - sizeof(PRIVATE_MARKS));
    const struct error marked = private_value("%.*s", size_max, client->url.url);
    memcpy(client->shown, marked.text, strlen(marked.text) + 1);
}

bool daemon_client_init(struct daemon_client *client, const struct backend_daemon_config *config,
                        const struct chain_params *params, struct error *error)
{
    memset(client, 0, sizeof(*client));
    client->params = params;
    client->is_local = config->is_local;
    if (!http_url_parse(config->url, params->rpc_port, &client->url)) {
        // Do not repeat the URL, it may contain a password.
        return error_set(error,
                         "invalid URL of a full node: write http://host:port, for %s usually "
                         "http://127.0.0.1:%u",
                         params->daemon_product, (unsigned)params->rpc_port);
    }
    show_url(client);
    client->program = program_guess(params, client->url.url);
    client->needs_conf = config->is_local;
    client->remote_advice = "";
    snprintf(client->usual_url, sizeof(client->usual_url), "%.31s", client->url.url);
    const char *password = config->password != nullptr ? config->password : "";
    bool has_cookie_file = config->cookie_file != nullptr && config->cookie_file[0] != '\0';
    bool has_user = config->user != nullptr && config->user[0] != '\0';
    // Debian's litecoind is configured with a password and no user.
    if (has_user || (password[0] != '\0' && !has_cookie_file && client->url.user[0] == '\0')) {
        const char *user = has_user ? config->user : "";
        if (strlen(user) >= HTTP_SECRET_SIZE || strlen(password) >= HTTP_SECRET_SIZE)
            return error_set(error,
                             "user or password of the full node is longer than %d characters",
                             HTTP_SECRET_SIZE - 1);
        snprintf(client->url.user, sizeof(client->url.user), "%s", user);
        snprintf(client->url.password, sizeof(client->url.password), "%s", password);
        return true;
    }
    if (has_cookie_file && client->url.user[0] == '\0') {
        if (strlen(config->cookie_file) >= sizeof(client->cookie_file))
            return error_set(error, "path of the full node's cookie file is too long");
        snprintf(client->cookie_file, sizeof(client->cookie_file), "%s", config->cookie_file);
    }
    snprintf(client->data, sizeof(client->data), "%s", config->data == nullptr ? "" : config->data);
    client->searches_cookie = config->is_local && !has_cookie_file;
    return true;
}

void daemon_client_clear(struct daemon_client *client)
{
    assert(LIST_EMPTY(&client->waiting));
    (void)net_lane_free(client->reader, 0); // a blocked thread uses only its own data
    client->reader = nullptr;
    explicit_bzero(&client->url, sizeof(client->url));
}

static void describe_refused(const struct daemon_client *client, struct error *error)
{
    const struct chain_params *params = client->params;
    const struct daemon_program *program = &client->program;
    const char *with = program->to_serve == nullptr ? "" : " with ";
    const char *option = program->to_serve == nullptr ? "" : program->to_serve;
    if (!client->is_local || !program->is_usual) {
        error_set(error, "connection refused by %s: start %s%s%s, or correct the URL",
                  client->shown, program->name, with, option);
        if (program->to_serve != nullptr) // by default it listens only on loopback
            error_append(error,
                         "; if it runs on another machine or in a container, %s in its "
                         "configuration",
                         program->listen_advice);
        error_append(error, BACKEND_STOP_ADVICE);
        return;
    }
    error_set(error, "no %s found on this machine (tried %s): ", params->daemon_product,
              client->shown);
    if (params->daemon_site != nullptr)
        error_append(error, "install it (%s) and ", params->daemon_site);
    error_append(error, "start it%s%s, or enter its URL (set %s)%s", with, option,
                 local_config_key(params), client->remote_advice);
}

// A port that speaks only TLS hangs up on a plain request, or answers with an error page.
static const char *tls_advice(const struct daemon_client *client)
{
    return url_has_scheme(client->url.url, "https")
               ? ""
               : "; if the port needs TLS, use an https:// URL";
}

// True for Bitcoin Core and its descendants, which have rpcallowip and rpcthreads.
static bool has_core_options(const struct daemon_client *client)
{
    return client->program.is_usual && client->program.to_serve != nullptr;
}

// From release 32, Bitcoin Core closes the connection of a client outside rpcallowip, where earlier
// releases answer with status 403.
static void describe_broken(const struct daemon_client *client, const struct http_answer *answer,
                            struct error *error)
{
    if (answer->is_cut_off && has_core_options(client))
        error_set(error,
                  "%s closed the connection without an answer: check that its rpcallowip includes "
                  "this machine, ",
                  client->shown);
    else
        error_set(error, "incomplete or invalid HTTP answer from %s: ", client->shown);
    error_append(error, "start %s if it has stopped, or correct the port (usually %u)%s",
                 client->program.name, (unsigned)client->program.port, tls_advice(client));
}

static void describe_failure(const struct daemon_client *client, const struct http_answer *answer,
                             struct error *error)
{
    const char *name = client->program.name;
    const char *url = client->shown;
    char detail[DETAIL_SIZE]; // it can quote the daemon's certificate or HTTP header
    rpc_copy_safe(answer->detail != nullptr ? answer->detail : "", detail, sizeof(detail));
    switch (answer->result) {
    case HTTP_OK:
        break;
    case HTTP_NAME_UNKNOWN:
        error_set(error, "host name in %s not found: correct the URL", url);
        break;
    case HTTP_REFUSED:
        describe_refused(client, error);
        break;
    case HTTP_TIMED_OUT:
        if (answer->is_unsent) {
            error_set(error,
                      "connection to %s timed out: check that the machine of %s is on, that no "
                      "firewall blocks the port, and that a host name in the URL resolves",
                      url, name);
            break;
        }
        error_set(error, "no answer from %s: %s hangs%s; check its log", url, name,
                  !has_core_options(client)
                      ? ""
                      : ", or other clients use all its rpcthreads (or rpcmaxconnections, if it "
                        "has that option)");
        break;
    case HTTP_BROKEN:
        describe_broken(client, answer, error);
        break;
    case HTTP_TOO_LARGE:
        error_set(error,
                  "answer of %s is larger than %u MiB: check that this is the RPC port of %s", url,
                  LIMIT_RPC_REPLY_SIZE >> 20, name);
        break;
    case HTTP_TLS_FAILED:
        error_set(
            error,
            "TLS connection to %s failed (%s); if the port has no TLS, use http:// (bchd and btcd "
            "then need notls=1)",
            url, private_value("%s", detail).text);
        break;
    case HTTP_PROXY_FAILED:
    case HTTP_FAILED:
        error_set(error, "call to %s failed: %s", url, private_value("%s", detail).text);
        break;
    }
}

// True if the work queue is full or the daemon shuts down. Bitcoin Core before 22 and Litecoin Core
// report a full queue with status 500, like the answer to a call.
static bool is_queue_full(const struct http_answer *answer)
{
    static const char words[] = "Work queue depth exceeded";
    const struct buffer *body = answer->body;
    return answer->status == 503 ||
           (body->size == sizeof(words) - 1 && memcmp(body->data, words, body->size) == 0);
}

static const char *login_advice(const struct daemon_client *client)
{
    if (client->cookie_file[0] != '\0')
        return "check that the cookie file belongs to this full node";
    const char *mistake = daemon_conf_login_mistake(client->url.user, client->url.password);
    return mistake != nullptr ? mistake : client->program.login_advice;
}

// Handles answers of the HTTP layer that contain no JSON-RPC. False if there is a body to parse.
static bool describe_refusal(const struct daemon_client *client, const struct http_answer *answer,
                             struct error *error)
{
    const char *name = client->program.name;
    const char *url = client->shown;
    if (answer->status == 401)
        error_set_code(error, ERROR_LOGIN, "%s rejected the user and password: %s", url,
                       login_advice(client));
    else if (answer->status == 403)
        error_set_code(error, ERROR_DENIED, "%s denies access to this machine or user: check %s",
                       url,
                       client->program.is_usual ? "rpcallowip and rpcwhitelist in its configuration"
                                                : "the HTTP proxy before it");
    else if (is_queue_full(answer))
        error_set(
            error,
            "%s is shutting down or its work queue is full (HTTP %d): if this persists, raise "
            "%s in the configuration of %s",
            url, answer->status, client->program.for_more_calls, name);
    else if (answer->status == 404 && answer->body->size == 0)
        error_set(error, "no RPC at this path of %s (HTTP 404): write the URL of %s without a path",
                  url, name);
    else if (answer->status == 413)
        error_set(error, "the request is too large (HTTP 413): allow 32 MB in the proxy at %s",
                  url);
    else if (answer->status >= 300 && answer->status < 400)
        error_set(error, "%s sent a redirect (HTTP %d): use the RPC address of %s itself", url,
                  answer->status, name);
    else if (answer->body->size == 0)
        error_set(error, "empty answer from %s (HTTP %d): check the log of %s%s", url,
                  answer->status, name, answer->status == 400 ? tls_advice(client) : "");
    return error_is_set(error);
}

static void report(struct daemon_call *call, const struct http_answer *answer)
{
    struct error error = {};
    struct daemon_answer reported = {.status = answer->status, .duration_ms = answer->duration_ms};
    if (answer->result != HTTP_OK) {
        describe_failure(call->client, answer, &error);
        reported.error = &error;
        reported.is_unreachable = answer->result == HTTP_REFUSED ||
                                  answer->result == HTTP_NAME_UNKNOWN ||
                                  answer->result == HTTP_PROXY_FAILED;
        reported.has_timed_out = answer->result == HTTP_TIMED_OUT;
        reported.is_unsent = answer->is_unsent;
    } else if (describe_refusal(call->client, answer, &error)) {
        reported.error = &error;
        reported.has_timed_out = is_queue_full(answer);
    } else {
        reported.body = answer->body;
    }
    call->answered(call->context, &reported);
}

static void on_answer(void *context, const struct http_answer *answer);

static const struct error cannot_start = {.text = "the HTTP client cannot start the call"};

static void sift(void *context, const char *data, size_t size, struct buffer *body)
{
    struct daemon_call *call = context;
    template_sieve_write(&call->sieve, data, size, body);
}

static bool send_call(struct daemon_call *call)
{
    struct daemon_client *client = call->client;
    const char *user = client->url.user, *password = client->url.password;
    struct now now = net_loop_now(http_client_loop(client->http));
    call->has_login = (user[0] != '\0' || password[0] != '\0' || client->cookies_count > 0) &&
                      mono_is_due(client->login_at[client->file], now);
    // Answers to other calls than getblocktemplate have no member that the sieve would drop.
    bool is_sifted = client->params->has_sorted_txs && call->cut_size == 0;
    if (client->skips_keys) {
        user = daemon_conf_skip_key(user, "rpcuser");
        password = daemon_conf_skip_key(password, "rpcpassword");
    }
    const struct http_call request = {
        .url = client->url.url,
        .party = NET_PARTY_DAEMON,
        .user = call->has_login ? user : nullptr,
        .password = password,
        .body = call->body,
        .body_size = call->body_size,
        .timeout_ms = call->timeout_ms,
        .connect_timeout_ms = client->connect_timeout_ms,
        .reply_size_max = is_sifted ? SIEVE_REPLY_SIZE : call->cut_size,
        .cuts_reply = call->cut_size > 0,
        .sift = is_sifted ? sift : nullptr,
        .answered = on_answer,
        .context = call,
    };
    call->sieve = (struct template_sieve){};
    call->cookie = client->cookies_count;
    call->skips_keys = client->skips_keys;
    call->exchange = http_client_start(client->http, &request);
    return call->exchange != nullptr;
}

static void read_cookie(void *data, struct net_call *)
{
    cookie_read(data);
}

static void cookie_free(void *data)
{
    memory_free_secret(data, sizeof(struct cookie));
}

static void stop_waiting(struct daemon_call *call)
{
    if (call->is_waiting)
        LIST_REMOVE(call, waiting_entry);
    call->is_waiting = false;
}

// Sends the call if there is a new cookie, else reports why not.
static void continue_call(struct daemon_call *call, const struct error *error)
{
    struct buffer empty = {};
    const struct http_answer refused = {.result = HTTP_OK, .status = 401, .body = &empty};
    bool has_new = call->cookie != call->client->cookies_count;
    if (call->was_refused) {
        call->was_refused = false;
        on_answer(call, &(struct http_answer){.result = HTTP_REFUSED, .body = &empty});
        return;
    }
    if (has_new && send_call(call))
        return;
    if (has_new || error_is_set(error)) {
        const struct daemon_answer reported = {.error = has_new ? &cannot_start : error};
        call->answered(call->context, &reported);
        return;
    }
    report(call, &refused);
}

static void describe_blocked(const struct daemon_client *client, struct error *error)
{
    error_set(error,
              "the cookie file %s does not respond: check its disk or network mount; a pipe "
              "needs a writer",
              private_value("\"%.150s\"", client->cookie_file).text);
}

// data: a struct cookie, or nullptr if the file could not be read in time.
static void on_cookie(void *context, void *data)
{
    struct daemon_client *client = context;
    struct cookie *cookie = data;
    struct error error = {};
    client->is_reading = false;
    if (cookie == nullptr) {
        describe_blocked(client, &error);
    } else if (cookie->reads_conf) {
        if (client->needs_conf)
            memcpy(client->other_url, cookie->other_url, sizeof(client->other_url));
        client->needs_conf = false;
        client->remote_advice = cookie->remote_advice;
        cookie_free(cookie);
    } else {
        error = cookie->error;
        if (client->searches_cookie && error_is_set(&error)) // only a refusal starts a search
            error.code = ERROR_LOGIN;
        bool is_new = client->cookies_count == 0 || strcmp(cookie->user, client->url.user) != 0 ||
                      strcmp(cookie->password, client->url.password) != 0;
        if (!error_is_set(&error) && is_new) {
            memcpy(client->url.user, cookie->user, sizeof(cookie->user));
            memcpy(client->url.password, cookie->password, sizeof(cookie->password));
            memcpy(client->cookie_file, cookie->path, sizeof(cookie->path));
            client->cookies_count++;
            if (cookie->file == client->file) // the file has changed
                client->login_at[client->file].ms = 0;
            client->file = cookie->file;
        }
        cookie_free(cookie);
    }
    // A callback may start further calls, which wait for the next reading, and cancel others.
    LIST_HEAD(, daemon_call) calls = {LIST_FIRST(&client->waiting)};
    LIST_INIT(&client->waiting);
    if (!LIST_EMPTY(&calls))
        LIST_FIRST(&calls)->waiting_entry.le_prev = &calls.lh_first;
    while (!LIST_EMPTY(&calls)) {
        struct daemon_call *call = LIST_FIRST(&calls);
        stop_waiting(call);
        continue_call(call, &error);
    }
}

// Makes the call wait until the cookie file has been read. False with a message in `error` if an
// earlier read has timed out and still blocks the thread.
static bool wait_for_cookie(struct daemon_call *call, struct error *error)
{
    struct daemon_client *client = call->client;
    if (client->reader == nullptr)
        client->reader = net_lane_new(
            &(struct net_lane_options){.loop = http_client_loop(client->http), .load_max = 1});
    if (!client->is_reading) {
        struct cookie *cookie = memory_new(1, sizeof(*cookie));
        memcpy(cookie->path, client->cookie_file, sizeof(cookie->path));
        memcpy(cookie->data, client->data, sizeof(cookie->data));
        cookie->params = client->params;
        cookie->is_searched = client->searches_cookie;
        cookie->reads_conf = call->was_refused;
        memcpy(cookie->user, client->url.user, sizeof(cookie->user));
        memcpy(cookie->password, client->url.password, sizeof(cookie->password));
        const struct net_task task = {.run = read_cookie,
                                      .done = on_cookie,
                                      .free_data = cookie_free,
                                      .context = client,
                                      .data = cookie,
                                      .limit_ms = client->connect_timeout_ms};
        client->is_reading = net_lane_submit(client->reader, &task);
        if (!client->is_reading)
            cookie_free(cookie);
    }
    if (!client->is_reading) {
        describe_blocked(client, error);
        return false;
    }
    LIST_INSERT_HEAD(&client->waiting, call, waiting_entry);
    call->is_waiting = true;
    return true;
}

// Operators paste whole lines of bitcoin.conf as user and password, but a real password may begin
// with "rpcpassword=" too. Only the daemon can tell, so a rejected call is sent once more with
// these prefixes removed (or restored), and later calls use the same form. False if the login has
// no such prefix, or the call has been repeated already.
static bool retry_pasted_login(struct daemon_call *call)
{
    struct daemon_client *client = call->client;
    const char *user = client->url.user, *password = client->url.password;
    if (call->has_retried || (daemon_conf_skip_key(user, "rpcuser") == user &&
                              daemon_conf_skip_key(password, "rpcpassword") == password))
        return false;
    call->has_retried = true;
    client->skips_keys = !call->skips_keys;
    return send_call(call);
}

static void move_to(struct daemon_client *client, const char *url, bool is_other)
{
    snprintf(client->url.url, sizeof(client->url.url), "%s", url);
    show_url(client);
    client->is_at_other = is_other;
}

void daemon_client_search_anew(struct daemon_client *client)
{
    if (client->other_url[0] != '\0')
        move_to(client, client->usual_url, false);
}

// The configuration file in the home directory may be unused, or belong to a namesake. So its
// address is tried only while nothing listens at the usual one.
static bool retry_other_url(struct daemon_call *call)
{
    struct daemon_client *client = call->client;
    if (client->other_url[0] == '\0' || client->is_at_other)
        return false;
    move_to(client, client->other_url, true);
    return send_call(call);
}

// After status 401, reads the cookie file again, unless another call has already done so. Any other
// result, such as a closed port, ends the pauses of logins: another program may answer next.
static void on_answer(void *context, const struct http_answer *answer)
{
    struct daemon_call *call = context;
    struct daemon_client *client = call->client;
    struct error error;
    call->exchange = nullptr;
    call->was_refused = answer->result == HTTP_REFUSED && client->needs_conf;
    if (call->was_refused && wait_for_cookie(call, &error))
        return;
    call->was_refused = false;
    if (answer->result == HTTP_REFUSED && retry_other_url(call))
        return;
    bool has_file = client->cookie_file[0] != '\0' || client->searches_cookie;
    if (answer->status == 401 && !has_file && retry_pasted_login(call))
        return;
    if (answer->status != 401)
        memset(client->login_at, 0, sizeof(client->login_at));
    else if (client->is_local && call->has_login && call->cookie == client->cookies_count)
        client->login_at[client->file] =
            mono_after(net_loop_now(http_client_loop(client->http)).mono, LOGIN_PAUSE_MS);
    if (answer->status != 401 || call->has_retried || !has_file) {
        report(call, answer);
        return;
    }
    call->has_retried = true;
    if (call->cookie != client->cookies_count)
        continue_call(call, &(struct error){});
    else if (!wait_for_cookie(call, &error))
        continue_call(call, &error);
}

bool daemon_call_start(struct daemon_call *call, struct daemon_client *client,
                       const struct daemon_call_spec *spec, struct error *error)
{
    assert(!daemon_call_is_pending(call) && !spec->body->failed);
    *call = (struct daemon_call){
        .client = client,
        .body = (const char *)spec->body->data,
        .body_size = spec->body->size,
        .timeout_ms = spec->timeout_ms,
        .cut_size = spec->cut_size,
        .answered = spec->answered,
        .context = spec->context,
    };
    if (client->cookie_file[0] != '\0' && client->cookies_count == 0)
        return wait_for_cookie(call, error);
    *error = cannot_start;
    return send_call(call);
}

bool daemon_call_is_pending(const struct daemon_call *call)
{
    return call->exchange != nullptr || call->is_waiting;
}

void daemon_call_cancel(struct daemon_call *call)
{
    stop_waiting(call);
    http_exchange_cancel(call->exchange);
    call->exchange = nullptr;
}

void daemon_write_rules(const struct daemon_client *client, struct json_writer *writer)
{
    if (client->params->template_lacks_rules)
        return;
    json_begin_array(writer, "rules");
    // Dogecoin has no segwit, but Dogecoin Core 1.21 gives no template without this rule.
    json_write_text(writer, nullptr, "segwit");
    if (client->params->has_mweb)
        json_write_text(writer, nullptr, "mweb");
    // Without it, a daemon does not signal for BIP 54, and gives no template once that is active.
    if (client->params->bip54_period > 0)
        json_write_text(writer, nullptr, "consensuscleanup");
    json_end_array(writer);
}

void daemon_describe_rule(const struct daemon_client *client, const char *rule, struct error *error)
{
    if (strcmp(rule, "blake2b") == 0)
        error_set(error,
                  "%s is not on Bitcoin's chain: it is Bitcoin Knots 29.4.1 or later, whose blocks "
                  "follow the rule \"blake2b\". Use Bitcoin Core",
                  client->shown);
    else if (!chain_has_segwit(client->params))
        error_set(error,
                  "%s is not on %s: it requires the consensus rule \"%s\"; write the URL of %s "
                  "on that chain",
                  client->shown, client->params->name, private_foreign(rule).text,
                  client->program.name);
    else
        error_set(error,
                  "%s requires the consensus rule \"%s\", which this version of shoal does not "
                  "support: update shoal, or use %s on the pool's chain",
                  client->shown, private_foreign(rule).text, client->program.name);
}

void daemon_describe_reply(const struct daemon_client *client, int status, const char *method,
                           const struct rpc_reply *reply, struct error *error)
{
    const char *name = client->program.name;
    const char *url = client->shown;
    const struct error message = private_foreign(reply == nullptr ? "" : reply->message);
    char rule[RPC_RULE_SIZE];
    if (reply == nullptr)
        error_set(
            error,
            "answer of %s to %s is not JSON-RPC (HTTP %d): check that this is the RPC port of "
            "%s (usually %u)%s",
            url, method, status, name, (unsigned)client->program.port, tls_advice(client));
    else if (reply->code == RPC_WARMING_UP)
        error_set(error, "the full node at %s is starting: %s" BACKEND_STOP_ADVICE, url,
                  message.text);
    else if (reply->code == RPC_KNOTS_EXPIRED)
        error_set(error, "Bitcoin Knots at %s has expired: replace it with Bitcoin Core", url);
    else if (reply->code == RPC_EXPIRED) // its message suggests mining on by old rules
        error_set(error, "%s at %s has expired and answers no call: upgrade the full node%s", name,
                  url,
                  chain_real_network(client->params) != nullptr
                      ? ", to a preview if you have its newest release"
                      : "");
    else if (reply->code == RPC_STILL_SYNCING)
        error_set(error, "%s at %s is still downloading the chain (%s): wait until it has synced",
                  name, url, message.text);
    else if (reply->code == RPC_NOT_CONNECTED)
        error_set(error, "%s at %s has no peers (%s): check its network connection", name, url,
                  message.text);
    else if (reply->code == RPC_METHOD_NOT_FOUND)
        error_set(error, "%s does not support %s: use a full node of this coin with mining RPC",
                  url, method);
    else if (rpc_read_rule(reply, rule))
        daemon_describe_rule(client, rule, error);
    else
        error_set(error, "%s at %s rejected %s: %s (code %lld)", name, url, method, message.text,
                  (long long)reply->code);
}

struct json *daemon_parse_reply(const struct daemon_client *client,
                                const struct daemon_answer *answer, const char *method,
                                struct rpc_reply *reply, struct error *error)
{
    const char *text = (const char *)answer->body->data;
    struct json *json = json_parse(text, answer->body->size, LIMIT_RPC_TOKENS);
    bool is_reply = json != nullptr && rpc_read_reply(json_root(json), reply);
    if (is_reply && !reply->is_error)
        return json;
    if (!is_reply)
        memset(reply, 0, sizeof(*reply));
    daemon_describe_reply(client, answer->status, method, is_reply ? reply : nullptr, error);
    json_free(json);
    return nullptr;
}
