// chain_data FOLDER: checks the node's code against the real headers and blocks in a folder
// (docs/development/testing.md). The form of a file's name selects its check. Exit status 1 if a
// check failed, or if the folder has no known file.
//
//   CHAIN-HEIGHT.block              A raw block; CHAIN may end in -testnet. The node must build the
//                                   same bytes.
//   CHAIN-headers-FIRST-LAST.bin    Headers of 80 bytes. All must be valid, from the first start of
//                                   a period.
//   bitcoin-cash/mainnet-FIRST.txt  Lines: height, header in hex. All must be valid, and the
//                                   built-in anchor must be right.
//   FOLDER/CHAIN-headers.txt        The same with gaps, and with comments after # at the beginning.
//   anchor-headers.txt              Lines: chain, height, header in hex. The built-in anchors and
//                                   the retargets must be right.
//   litecoin-retargets.txt          A line per period: last height, its time, next bits. Each
//                                   retarget must give these bits.
//   testnet4-times-0-LAST.txt.gz    The time of each block. The work at block 39,550 must be that
//                                   in Bitcoin Core 28.
//
// Any one file is enough for a run. Your own full node can supply headers, and any block that it
// has not pruned:
//
//   bitcoin-cli getblock "$(bitcoin-cli getblockhash 702861)" 0 | xxd -r -p > bitcoin-702861.block
//
// The node does not read the MWEB part of a block, so a changed byte there goes unnoticed. Litecoin
// halves its target in a retarget to avoid an overflow, which no real period has caused, so only
// chain_params_test shows that rule. The node writes an AuxPoW for one chain only, so the test
// copies the branch of a real one with several.
//
// These repositories on GitHub have data, which must be converted to the files' names and forms:
// - bitcoin/bitcoin, src/bench/data: Bitcoin block 413,567
// - rust-bitcoin/rust-bitcoin: Bitcoin block 702,861
// - dfinity/bitcoin-canister, validation/: Bitcoin headers 586,656 to 589,289
// - bitcoin-data/block-arrival-times-testnet4: times of testnet4 up to block 47,384
// - LFDT-CLPR/clpr-smart-contracts at f8de9321,
//   test/e2e/fixtures/bitcoin-cash-live/mainnet-recent.json: Bitcoin Cash headers from 969,694
// - horizontalsystems/bitcoin-kit-android at 110018d5, 5b9ebaa3 and dd49bf46,
//   MainNetBitcoinCash.checkpoint: Bitcoin Cash headers from 713,539, 808,354 and 944,476
// - gcash/bchd at 0297534c, blockchain/testdata: chipnet headers 332,430 to 332,470
// - CyberAshven/BitcoinCash-p2poolv2 at 36daff9b, its tests of ASERT: chipnet headers 329,000 and
//   329,001
// - rust-litecoin/rust-litecoin: Litecoin block 2,644,351, and regtest block 435
// - decred/dcrdex, dex/networks: Litecoin testnet blocks 2,215,584, 2,215,586, 2,319,633 and
//   2,321,749; Dogecoin blocks 371,469 and 4,193,723
// - ltc-electrum/electrum-ltc, checkpoints.json: Litecoin's retargets
// - bisoncraft/caribou, the tests of its wallet: five headers around each built-in anchor
#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <regex.h>
#include <stdio.h>
#include <stdlib.h>
#include "node/base/telemetry/log.h"
#include "tests/chain_data/blocks.h"
#include "tests/chain_data/headers.h"

#define FILE_SIZE_MAX (512u << 20)

// The groups of a pattern, as far as it has them.
enum { GROUP_CHAIN = 1, GROUP_FIRST, GROUP_LAST, GROUPS_COUNT };

struct form {
    const char *pattern;
    bool (*check)(const struct data_file *file);
};

#define CHAIN  "([a-z0-9-]+)"
#define HEIGHT "([0-9]{1,9})"

static const struct form forms[] = {
    {"^anchor-headers\\.txt$", headers_check_anchors},
    {"^" CHAIN "-headers-" HEIGHT "-" HEIGHT "\\.bin$", headers_check_run},
    {"^" CHAIN "-retargets\\.txt$", headers_check_retargets},
    {"^" CHAIN "-times-(0)-" HEIGHT "\\.txt\\.gz$", headers_check_times},
    {"^" CHAIN "/mainnet-" HEIGHT "\\.txt$", headers_check_lines},
    {"^[a-z-]+/" CHAIN "-headers\\.txt$", headers_check_lines},
    // The blocks of a testnet have the format and the subsidy of its main chain.
    {"^" CHAIN "-testnet-" HEIGHT "\\.block$", blocks_check},
    {"^" CHAIN "-" HEIGHT "\\.block$", blocks_check},
};

struct totals {
    size_t passed, failed;
};

// The header chain needs random numbers only as keys of its hash maps.
static void constant_bytes(void *, void *out, size_t size)
{
    memset(out, 0x5a, size);
}

static const struct chain_params *chain_in(const char *name, regmatch_t group)
{
    char text[NAME_MAX + 1];
    snprintf(text, sizeof text, "%.*s", (int)(group.rm_eo - group.rm_so), name + group.rm_so);
    const struct aux_chain *aux = aux_chain_by_name(text);
    const struct chain_params *chain = aux != nullptr ? &aux->params : chain_params_by_name(text);
    char *hyphen = strchr(text, '-');
    if (chain != nullptr || hyphen == nullptr)
        return chain;
    memmove(hyphen, hyphen + 1, strlen(hyphen)); // "bitcoin-cash"
    return chain_params_by_name(text);
}

static uint32_t height_in(const char *name, regmatch_t group)
{
    return group.rm_so < 0 ? 0 : (uint32_t)strtoul(name + group.rm_so, nullptr, 10);
}

// Sets the chain and the heights of the file. False if its name has another form or an unknown
// chain.
static bool read_name(struct data_file *file, const struct form *form)
{
    regex_t pattern;
    regmatch_t groups[GROUPS_COUNT];
    int error = regcomp(&pattern, form->pattern, REG_EXTENDED);
    assert(error == 0);
    bool is_match = regexec(&pattern, file->name, GROUPS_COUNT, groups, 0) == 0;
    regfree(&pattern);
    if (!is_match || groups[GROUP_CHAIN].rm_so < 0)
        return is_match;
    file->chain = chain_in(file->name, groups[GROUP_CHAIN]);
    file->first = height_in(file->name, groups[GROUP_FIRST]);
    file->last = height_in(file->name, groups[GROUP_LAST]);
    return file->chain != nullptr;
}

static void check_file(struct data_file *file, const char *folder, struct totals *totals)
{
    for (size_t i = 0; i < sizeof forms / sizeof forms[0]; i++) {
        if (!read_name(file, &forms[i]))
            continue;
        char path[PATH_MAX];
        snprintf(path, sizeof path, "%s/%s", folder, file->name);
        file->content = buffer_init(FILE_SIZE_MAX);
        bool is_good = data_file_read(file, path) && forms[i].check(file);
        buffer_clear(&file->content);
        totals->passed += is_good;
        totals->failed += !is_good;
        return;
    }
    printf("skipped: %s, whose name has no known form or chain\n", file->name);
}

static int is_data(const struct dirent *entry)
{
    return entry->d_name[0] != '.' && strcmp(entry->d_name, "README.md") != 0;
}

// Checks the files of the folder, or of its subfolder `below`, which ends with a slash.
static void check_files(const struct env *env, const char *folder, const char *below,
                        struct totals *totals)
{
    char path[PATH_MAX], name[2 * NAME_MAX + 3];
    struct dirent **entries;
    snprintf(path, sizeof path, "%s/%s", folder, below);
    int count = scandir(path, &entries, is_data, alphasort);
    if (count < 0) {
        printf("FAILED %s: %s\n", path, strerror(errno));
        totals->failed++;
        return;
    }
    for (int i = 0; i < count; i++) {
        bool is_entered = entries[i]->d_type == DT_DIR && below[0] == '\0';
        snprintf(name, sizeof name, "%.256s%s%s", below, entries[i]->d_name, is_entered ? "/" : "");
        if (is_entered)
            check_files(env, folder, name, totals);
        else
            check_file(&(struct data_file){.env = env, .name = name}, folder, totals);
        free(entries[i]);
    }
    free(entries);
}

static struct totals check_folder(const struct env *env, const char *folder)
{
    struct totals totals = {};
    check_files(env, folder, "", &totals);
    if (totals.passed + totals.failed > 0)
        return totals;
    printf("FAILED %s: the folder has no known file; tests/chain_data/main.c lists the names\n",
           folder);
    return (struct totals){.failed = 1};
}

int main(int argc, char **argv)
{
    if (argc != 2) {
        fputs("usage: chain_data FOLDER\ntests/chain_data/main.c describes the files in it.\n",
              stderr);
        return 2;
    }
    const struct env env = {.random = constant_bytes, .log = log_new_silent()};
    struct totals totals = check_folder(&env, argv[1]);
    log_free(env.log);
    printf("%zu passed, %zu failed\n", totals.passed, totals.failed);
    return totals.failed == 0 ? 0 : 1;
}
