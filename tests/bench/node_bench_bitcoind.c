#include "tests/bench/node_bench_bitcoind.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include "node/base/bytes.h"
#include "node/base/encoding/hex.h"
#include "node/base/json/json.h"
#include "node/coin/pow/sha256.h"
#include "tests/bench/node_bench_scene.h"

#define AUTHORIZATION "YmVuY2g6YmVuY2g=" // of BITCOIND_LOGIN, in base64
#define TEXT_MAX      (16u << 20)
#define TOKENS_MAX    65536
#define START_MS      60000
#define RETRY_MS      50
#define BLOCKS        150 // the first coinbase is mature, and a pool finds an anchor
#define FUNDS_EACH    1200000
#define FEE           3000
#define OUTPUTS_EACH  3
#define FILLER_SIZE   80 // the largest item that a standard witness may have

// OP_2DROP OP_TRUE, and the P2WSH script that pays to it.
#define WITNESS_SCRIPT "\x6d\x51"
#define SCRIPT         "0020f786191b137fda9907fcaa13d402eb7ecda3f30ea4c9712cc9f1d21255a65759"
#define SCRIPT_SIZE    34
#define PAYEE          "\"raw(" SCRIPT ")\""

// Returns the connection, or -1 if the daemon does not listen yet.
static int send_request(const struct bitcoind *bitcoind, const struct buffer *body)
{
    int fd = process_connect(bitcoind->port);
    if (fd >= 0 && (dprintf(fd,
                            "POST / HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n"
                            "Authorization: Basic " AUTHORIZATION "\r\nContent-Length: %zu\r\n\r\n",
                            body->size) < 0 ||
                    send(fd, body->data, body->size, MSG_NOSIGNAL) != (ssize_t)body->size))
        process_fail("bitcoind does not read a request");
    return fd;
}

// Returns the answer with its HTTP header, closed by a zero, and clears `body`.
static struct buffer exchange(const struct bitcoind *bitcoind, struct buffer *body)
{
    struct buffer answer = buffer_init(TEXT_MAX);
    char part[4096];
    int fd = send_request(bitcoind, body);
    for (ssize_t size; fd >= 0 && (size = recv(fd, part, sizeof part, 0)) > 0;)
        write_bytes(&answer, part, (size_t)size);
    if (fd >= 0)
        close(fd);
    write_u8(&answer, 0);
    buffer_clear(body);
    return answer;
}

static struct buffer request_of(const char *method, const char *params)
{
    struct buffer body = buffer_init(TEXT_MAX);
    write_format(&body, "{\"method\":\"%s\",\"params\":[", method);
    write_text(&body, params);
    write_text(&body, "]}");
    return body;
}

// If `hash` is not nullptr, it gets the result, or the first element of the result's `list`.
static bool try_call(const struct bitcoind *bitcoind, const char *method, const char *params,
                     const char *list, char hash[65])
{
    struct buffer body = request_of(method, params), answer = exchange(bitcoind, &body);
    const char *text = strstr((const char *)answer.data, "\r\n\r\n");
    struct json *json = text != nullptr ? json_parse(text, strlen(text), TOKENS_MAX) : nullptr;
    bool is_done = false;
    if (json != nullptr) {
        struct json_value result = json_get(json_root(json), "result");
        if (list != nullptr)
            result = json_first(json_get(result, list));
        is_done = hash != nullptr ? json_to_text(result, hash, 65) : json_is_present(result);
        json_free(json);
    }
    buffer_clear(&answer);
    return is_done;
}

static void call(const struct bitcoind *bitcoind, const char *method, const char *params,
                 const char *list, char hash[65])
{
    if (!try_call(bitcoind, method, params, list, hash))
        process_fail("bitcoind refuses %s", method);
}

// Appends the hexadecimal text of a transaction with one input, and returns its id.
static struct hash256 write_transaction(struct buffer *text, const struct hash256 *spent,
                                        uint32_t index, size_t outputs, uint64_t amount_each)
{
    uint8_t script[SCRIPT_SIZE], filler[FILLER_SIZE] = {};
    struct buffer plain = buffer_init(TEXT_MAX), whole = buffer_init(TEXT_MAX);
    if (!hex_decode(SCRIPT, 2 * SCRIPT_SIZE, script, sizeof script))
        process_fail("wrong script");
    write_u32(&plain, 2);
    write_varint(&plain, 1);
    write_bytes(&plain, spent->bytes, sizeof spent->bytes);
    write_u32(&plain, index);
    write_varint(&plain, 0);
    write_u32(&plain, UINT32_MAX);
    write_varint(&plain, outputs);
    for (size_t i = 0; i < outputs; i++) {
        write_u64(&plain, amount_each);
        write_varint(&plain, sizeof script);
        write_bytes(&plain, script, sizeof script);
    }
    write_bytes(&whole, plain.data, 4);
    write_bytes(&whole, "\x00\x01", 2); // marks a witness
    write_bytes(&whole, plain.data + 4, plain.size - 4);
    write_varint(&whole, 3);
    for (size_t i = 0; i < 2; i++) {
        write_varint(&whole, sizeof filler);
        write_bytes(&whole, filler, sizeof filler);
    }
    write_varint(&whole, strlen(WITNESS_SCRIPT));
    write_text(&whole, WITNESS_SCRIPT);
    write_u32(&whole, 0);
    write_u32(&plain, 0);
    char *hex = memory_new(2 * whole.size + 1, 1);
    write_text(text, hex_encode(whole.data, whole.size, hex));
    const struct hash256 id = sha256d(plain.data, plain.size);
    free(hex);
    buffer_clear(&plain);
    buffer_clear(&whole);
    return id;
}

// The transaction is too large for the mempool, so it goes straight into a block.
static void split_first_coinbase(struct bitcoind *bitcoind)
{
    char hash[65], quoted[68];
    struct hash256 coinbase;
    struct buffer params = buffer_init(TEXT_MAX);
    call(bitcoind, "getblockhash", "1", nullptr, hash);
    snprintf(quoted, sizeof quoted, "\"%s\"", hash);
    call(bitcoind, "getblock", quoted, "tx", hash);
    if (!hash_from_display(&coinbase, hash))
        process_fail("bitcoind names the transaction %s", hash);
    write_text(&params, PAYEE ",[\"");
    bitcoind->funds = write_transaction(&params, &coinbase, 0, SCENE_TRANSACTIONS, FUNDS_EACH);
    write_bytes(&params, "\"]", 3);
    call(bitcoind, "generateblock", (const char *)params.data, nullptr, nullptr);
    buffer_clear(&params);
}

void bitcoind_start(struct bitcoind *bitcoind, const char *folder, const char *flag)
{
    char data[PROCESS_PATH_SIZE], port[32], blocks[128];
    bitcoind->port = process_free_port();
    snprintf(bitcoind->log, sizeof bitcoind->log, "%s/bitcoind.log", folder);
    snprintf(data, sizeof data, "-datadir=%s", folder);
    snprintf(port, sizeof port, "-rpcport=%u", bitcoind->port);
    // Only regtest checks the mempool and the block index by default, which takes long.
    const char *argv[] = {getenv("SHOAL_BITCOIND"),
                          "-regtest",
                          "-listen=0",
                          "-connect=0",
                          "-dnsseed=0",
                          "-natpmp=0",
                          "-checkmempool=0",
                          "-checkblockindex=0",
                          "-nodebuglogfile",
                          "-logtimemicros",
                          "-rpcbind=127.0.0.1",
                          "-rpcallowip=127.0.0.1",
                          "-rpcuser=" BITCOIND_LOGIN,
                          "-rpcpassword=" BITCOIND_LOGIN,
                          data,
                          port,
                          flag,
                          nullptr};
    bitcoind->pid = process_start(argv, bitcoind->log);
    for (int ms = 0; !try_call(bitcoind, "getblockcount", "", nullptr, nullptr); ms += RETRY_MS) {
        if (ms > START_MS)
            process_fail("%s does not answer", argv[0]);
        process_wait_ms(RETRY_MS);
    }
    snprintf(blocks, sizeof blocks, "%d," PAYEE, BLOCKS);
    call(bitcoind, "generatetodescriptor", blocks, nullptr, nullptr);
    split_first_coinbase(bitcoind);
}

void bitcoind_fill_mempool(const struct bitcoind *bitcoind)
{
    struct buffer body = buffer_init(TEXT_MAX);
    for (uint32_t i = 0; i < SCENE_TRANSACTIONS; i++) {
        write_text(&body, i == 0 ? "[" : ",");
        write_text(&body, "{\"method\":\"sendrawtransaction\",\"params\":[\"");
        write_transaction(&body, &bitcoind->funds, i, OUTPUTS_EACH,
                          (FUNDS_EACH - FEE) / OUTPUTS_EACH);
        write_text(&body, "\"]}");
    }
    write_text(&body, "]");
    struct buffer answer = exchange(bitcoind, &body);
    const char *error = strstr((const char *)answer.data, "\"error\":{");
    if (error != nullptr)
        process_fail("bitcoind refuses a transaction: %.200s", error);
    buffer_clear(&answer);
}

int bitcoind_order_block(const struct bitcoind *bitcoind)
{
    struct buffer body = request_of("generateblock", PAYEE ",[]");
    int fd = send_request(bitcoind, &body);
    if (fd < 0)
        process_fail("bitcoind is gone");
    buffer_clear(&body);
    return fd;
}

double bitcoind_block_ns(const struct bitcoind *bitcoind)
{
    char line[512], last[512] = "";
    FILE *log = fopen(bitcoind->log, "r");
    while (log != nullptr && fgets(line, sizeof line, log) != nullptr) {
        if (strstr(line, "UpdateTip") != nullptr)
            memcpy(last, line, sizeof last);
    }
    if (last[0] == '\0')
        process_fail("%s has no block", bitcoind->log);
    fclose(log);
    return process_logged_ns(last);
}
