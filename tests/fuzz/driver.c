// The main function of a fuzzer in builds without libFuzzer. It runs the given inputs, then random
// mutations of them. The same arguments give the same inputs. Coverage does not guide it.
//
// Usage: NAME_fuzz FILE...                        runs each file once
//        NAME_fuzz --mutate RUNS SEED LAST FILE...
// Each mutation is written to the file LAST before it runs, so LAST holds the cause of a crash.
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "tests/sim/random.h"

#define INPUT_MAX   65536
#define CHANGES_MAX 4 // in one mutation
#define PIECE_MAX   64

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
__attribute__((weak)) int LLVMFuzzerInitialize(int *argc, char ***argv);

struct input {
    size_t size;
    uint8_t bytes[INPUT_MAX];
};

struct corpus {
    size_t count;
    struct input *inputs;
};

static void fail(const char *what)
{
    perror(what);
    exit(2);
}

static void read_input(const char *path, struct input *input)
{
    FILE *file = fopen(path, "rb");
    if (file == nullptr)
        fail(path);
    input->size = fread(input->bytes, 1, INPUT_MAX, file);
    fclose(file);
}

// The copy has the exact size, so that the sanitizer reports a read past its end.
static void run(const struct input *input)
{
    uint8_t *copy = malloc(input->size);
    if (copy == nullptr)
        fail("malloc");
    memcpy(copy, input->bytes, input->size);
    LLVMFuzzerTestOneInput(copy, input->size);
    free(copy);
}

static size_t below(struct random *random, size_t bound)
{
    return bound == 0 ? 0 : (size_t)random_below(random, bound);
}

// Replaces `removed` bytes at the offset by `added` others, unless the result is too long.
static void splice_bytes(struct input *input, size_t offset, size_t removed, const uint8_t *bytes,
                         size_t added)
{
    size_t remainder = input->size - offset;
    removed = removed < remainder ? removed : remainder;
    if (input->size - removed + added > INPUT_MAX)
        return;
    memmove(input->bytes + offset + added, input->bytes + offset + removed, remainder - removed);
    memcpy(input->bytes + offset, bytes, added);
    input->size = input->size - removed + added;
}

static void change(struct input *input, const struct corpus *corpus, struct random *random)
{
    enum { FLIP_BIT, SET_BYTE, SET_EXTREME, ERASE, INSERT, OVERWRITE, TRUNCATE, KINDS_COUNT };
    static const uint8_t extremes[] = {0x00, 0x01, 0x7f, 0x80, 0xfd, 0xfe, 0xff, '9'};
    const struct input *other = &corpus->inputs[below(random, corpus->count)];
    size_t from = below(random, other->size);
    size_t size = 1 + below(random, PIECE_MAX);
    size_t copied = size < other->size - from ? size : other->size - from;
    size_t offset = below(random, input->size);
    uint8_t bytes[8];
    switch (below(random, KINDS_COUNT)) {
    case FLIP_BIT:
        input->bytes[offset] ^= (uint8_t)(1 << below(random, 8));
        break;
    case SET_BYTE:
        input->bytes[offset] = (uint8_t)random_u64(random);
        break;
    case SET_EXTREME:
        size = (size_t)1 << below(random, 4);
        memset(bytes, extremes[below(random, sizeof extremes)], size);
        splice_bytes(input, offset, size, bytes, size);
        break;
    case ERASE:
        splice_bytes(input, offset, size, other->bytes, 0);
        break;
    case INSERT:
        splice_bytes(input, offset, 0, other->bytes + from, copied);
        break;
    case OVERWRITE:
        splice_bytes(input, offset, copied, other->bytes + from, copied);
        break;
    default:
        input->size = offset;
    }
}

static void mutate(const struct corpus *corpus, uint64_t runs, uint64_t seed, const char *last_path)
{
    static struct input input;
    struct random random;
    random_init(&random, seed, 0);
    int last = open(last_path, O_WRONLY | O_CREAT | O_TRUNC, 0644);
    if (last < 0)
        fail(last_path);
    for (uint64_t i = 0; i < runs; i++) {
        const struct input *origin = &corpus->inputs[i % corpus->count];
        input.size = origin->size;
        memcpy(input.bytes, origin->bytes, origin->size);
        for (size_t left = 1 + below(&random, CHANGES_MAX); left > 0; left--)
            change(&input, corpus, &random);
        if (pwrite(last, input.bytes, input.size, 0) < 0 || ftruncate(last, (off_t)input.size) < 0)
            fail(last_path);
        run(&input);
    }
    close(last);
    unlink(last_path);
}

int main(int argc, char **argv)
{
    bool is_mutating = argc > 1 && strcmp(argv[1], "--mutate") == 0;
    int first = is_mutating ? 5 : 1;
    if (argc <= first) {
        fprintf(stderr, "Usage: %s [--mutate RUNS SEED LAST] FILE...\n", argv[0]);
        return 2;
    }
    if (LLVMFuzzerInitialize != nullptr)
        LLVMFuzzerInitialize(&argc, &argv);
    struct corpus corpus = {.count = (size_t)(argc - first)};
    corpus.inputs = calloc(corpus.count, sizeof *corpus.inputs);
    if (corpus.inputs == nullptr)
        fail("calloc");
    for (size_t i = 0; i < corpus.count; i++) {
        const char *path = argv[(size_t)first + i];
        fprintf(stderr, "running %s\n", path);
        read_input(path, &corpus.inputs[i]);
        run(&corpus.inputs[i]);
    }
    uint64_t runs = is_mutating ? strtoull(argv[2], nullptr, 10) : 0;
    if (is_mutating)
        mutate(&corpus, runs, strtoull(argv[3], nullptr, 10), argv[4]);
    fprintf(stderr, "Done %llu runs\n", (unsigned long long)runs + corpus.count);
    free(corpus.inputs);
    return 0;
}
