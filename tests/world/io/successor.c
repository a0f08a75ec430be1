// node/io/net/successor.h, message.h and inherited.h inside one process. The successor starts on a
// thread of its own, because it waits for messages in the middle of node_new. The two sides take
// turns and never run at once. Its ports need no passing: network.c lets it share those of its
// predecessor.
#include "node/io/net/successor.h"
#include <assert.h>
#include <fcntl.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "node/io/net/inherited.h"
#include "node/io/net/message.h"
#include "node/mining/upgrade/state.h"
#include "sharechain/sharechain.h"
#include "tests/world/io/internal.h"
#include "tests/world/shoal.h"
#include "sharechain/headers/state.h"

#define LOAD_MS SECOND // until the first message of the successor arrives

struct queued_message {
    STAILQ_ENTRY(queued_message) link;
    struct net_message message;
};
STAILQ_HEAD(message_queue, queued_message);

// There is one upgrade at a time.
static struct {
    bool is_under_way;
    struct net_loop *old_loop, *new_loop;
    pthread_t thread;
    sem_t old_turn, new_turn;
    bool is_new_turn;
    bool has_started; // node_new has returned, with or without a node
    bool is_ended;    // by the predecessor
    int64_t loaded_ms;
    int store_lock, accounts_lock; // copies; -1 after they were taken
    struct message_queue to_old, to_new;
    enum successor_fault fault;
} upgrade;

static enum successor_fault next_fault;

void shoal_break_successor(enum successor_fault fault)
{
    next_fault = fault;
}

static void run_successor(void)
{
    if (upgrade.has_started)
        return;
    upgrade.is_new_turn = true;
    the_world->starting = upgrade.new_loop;
    sem_post(&upgrade.new_turn);
    sem_wait(&upgrade.old_turn);
    upgrade.is_new_turn = false;
    upgrade.new_loop = the_world->starting;
    the_world->starting = nullptr;
}

static void *run_thread(void *context)
{
    const struct loop_owner *owner = context;
    sem_wait(&upgrade.new_turn);
    owner->start_successor(owner->context);
    upgrade.has_started = true;
    sem_post(&upgrade.old_turn);
    return nullptr;
}

// Descriptors of the world's sockets are no open files, and pass as they are.
static int copy_file(int file)
{
    int copy = fcntl(file, F_DUPFD_CLOEXEC, 0);
    return copy >= 0 ? copy : file;
}

bool net_successor_start(struct net_successor *successor, int store_lock, int accounts_lock)
{
    assert(!upgrade.is_under_way);
    memset(&upgrade, 0, sizeof(upgrade));
    upgrade.fault = next_fault;
    next_fault = SUCCESSOR_WORKS;
    if (upgrade.fault == SUCCESSOR_CANNOT_START || upgrade.fault == SUCCESSOR_EXITS ||
        upgrade.fault == SUCCESSOR_EXITS_SILENTLY) {
        upgrade.has_started = true;
        return upgrade.fault != SUCCESSOR_CANNOT_START;
    }
    upgrade.is_under_way = true;
    upgrade.old_loop = the_world->turning;
    upgrade.loaded_ms =
        upgrade.fault == SUCCESSOR_NEVER_LOADS ? INT64_MAX : the_world->elapsed_ms + LOAD_MS;
    upgrade.store_lock = copy_file(store_lock);
    upgrade.accounts_lock = copy_file(accounts_lock);
    STAILQ_INIT(&upgrade.to_old);
    STAILQ_INIT(&upgrade.to_new);
    sem_init(&upgrade.old_turn, 0, 0);
    sem_init(&upgrade.new_turn, 0, 0);
    int error = pthread_create(&upgrade.thread, nullptr, run_thread, &upgrade.old_loop->owner);
    assert(error == 0);
    *successor = (struct net_successor){.pid = 2, .socket = -1, .errors = -1};
    run_successor();
    return true;
}

static bool take_message(struct message_queue *queue, struct net_message *message)
{
    struct queued_message *first = STAILQ_FIRST(queue);
    if (first == nullptr)
        return false;
    STAILQ_REMOVE_HEAD(queue, link);
    *message = first->message;
    free(first);
    return true;
}

void net_successor_end(struct net_successor *successor, struct buffer *errors)
{
    struct net_message message;
    if (upgrade.fault != SUCCESSOR_CANNOT_START && upgrade.fault != SUCCESSOR_EXITS_SILENTLY)
        write_text(errors, "a warning\n");
    if (upgrade.fault == SUCCESSOR_EXITS)
        write_text(errors, "no library\n");
    upgrade.fault = SUCCESSOR_WORKS;
    if (successor->pid == 0)
        return;
    successor->pid = 0;
    upgrade.is_ended = true;
    run_successor();
    pthread_join(upgrade.thread, nullptr);
    while (take_message(&upgrade.to_old, &message) || take_message(&upgrade.to_new, &message)) {
        for (size_t i = 0; i < message.files_count; i++)
            close(message.files[i]);
    }
    if (upgrade.store_lock >= 0)
        close(upgrade.store_lock);
    net_inherited_close();
    upgrade.is_under_way = false;
}

void net_successor_quit(void)
{
    the_world->starting->is_dead = true;
}

static void spoil_message(struct net_message *message)
{
    bool has_sockets = strcmp(message->text, UPGRADE_FILES) == 0;
    if ((upgrade.fault == SUCCESSOR_GETS_NO_SOCKETS && has_sockets) ||
        (upgrade.fault == SUCCESSOR_GETS_NO_STATE && strcmp(message->text, UPGRADE_STATE) == 0))
        message->files_count = 0;
    if (upgrade.fault == SUCCESSOR_GETS_UNKNOWN_SOCKETS && has_sockets)
        message->files[message->files_count++] = message->files[0];
    if (upgrade.fault == SUCCESSOR_FAILS_TO_LOAD && strcmp(message->text, UPGRADE_LOADED) == 0)
        *message = (struct net_message){.text = UPGRADE_FAILED_PREFIX "no store"};
}

bool net_message_send(int, const struct net_message *message)
{
    if (upgrade.is_new_turn ? upgrade.is_ended : upgrade.has_started)
        return false;
    if (upgrade.fault == SUCCESSOR_ENDS_BEFORE_GO && strcmp(message->text, UPGRADE_GO) == 0)
        return false;
    if (upgrade.fault == SUCCESSOR_SOCKETS_CANNOT_BE_SENT &&
        strcmp(message->text, UPGRADE_FILES) == 0) {
        upgrade.fault = SUCCESSOR_WORKS;
        return false;
    }
    struct queued_message *queued = memory_new(1, sizeof(*queued));
    queued->message = *message;
    spoil_message(&queued->message);
    for (size_t i = 0; i < queued->message.files_count; i++) {
        assert_true(queued->message.files[i] >= 0);
        queued->message.files[i] = copy_file(queued->message.files[i]);
    }
    STAILQ_INSERT_TAIL(upgrade.is_new_turn ? &upgrade.to_old : &upgrade.to_new, queued, link);
    if (!upgrade.is_new_turn)
        run_successor();
    return true;
}

enum net_message_result net_message_receive(int, int64_t, struct net_message *message)
{
    *message = (struct net_message){.files_count = 0};
    while (upgrade.is_new_turn) {
        if (upgrade.is_ended)
            return NET_MESSAGE_ENDED;
        if (take_message(&upgrade.to_new, message))
            return NET_MESSAGE_ARRIVED;
        sem_post(&upgrade.old_turn);
        sem_wait(&upgrade.new_turn);
    }
    if (the_world->elapsed_ms < upgrade.loaded_ms)
        return NET_MESSAGE_LATE;
    if (take_message(&upgrade.to_old, message))
        return NET_MESSAGE_ARRIVED;
    return upgrade.has_started ? NET_MESSAGE_ENDED : NET_MESSAGE_LATE;
}

int net_memory_file(const void *data, size_t size)
{
    if (upgrade.fault == SUCCESSOR_STATE_CANNOT_BE_SAVED)
        return -1;
    int file = memfd_create("state", MFD_CLOEXEC);
    assert_int_equal(write(file, data, size), size);
    return file;
}

// The facts come first in the state, and keep their size.
static void spoil_facts(struct buffer *state)
{
    struct upgrade_facts facts = {.root = 0};
    struct codec reader = codec_reader(CODEC_NAMED, state->data, state->size);
    upgrade_facts_record(&reader, &facts);
    facts.tip.bytes[0] ^= upgrade.fault != SUCCESSOR_GETS_OTHER_ROOT;
    facts.root += upgrade.fault == SUCCESSOR_GETS_OTHER_ROOT;
    struct buffer out = buffer_init_fixed(state->data, state->size);
    struct codec writer = codec_writer(CODEC_NAMED, &out);
    upgrade_facts_record(&writer, &facts);
}

static void hide_records(struct buffer *state, const char *name)
{
    for (char *at; (at = memmem(state->data, state->size, name, strlen(name))) != nullptr;)
        *at = '_';
}

static void spoil(struct buffer *state)
{
    if (upgrade.fault == SUCCESSOR_GETS_OTHER_TIP || upgrade.fault == SUCCESSOR_GETS_OTHER_ROOT ||
        upgrade.fault == SUCCESSOR_OF_SLOW_RELEASE)
        spoil_facts(state);
    if (upgrade.fault == SUCCESSOR_GETS_NO_ENGINE)
        hide_records(state, "stratum");
    if (upgrade.fault == SUCCESSOR_GETS_NO_TEMPLATE)
        hide_records(state, "template");
    if (upgrade.fault == SUCCESSOR_GETS_NO_MINT)
        hide_records(state, "mint");
}

bool net_memory_read(int file, struct buffer *out)
{
    uint8_t piece[4096];
    ssize_t size;
    for (off_t at = 0; (size = pread(file, piece, sizeof(piece), at)) > 0; at += size)
        write_bytes(out, piece, (size_t)size);
    close(file);
    spoil(out);
    return size == 0 && !out->failed && upgrade.fault != SUCCESSOR_GETS_UNREADABLE_STATE;
}

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
typeof(store_reread) __real_store_reread, __wrap_store_reread;
typeof(sharechain_load_newer) __real_sharechain_load_newer, __wrap_sharechain_load_newer;

bool __wrap_store_reread(struct store *store)
{
    if (upgrade.fault == SUCCESSOR_REREADS_SLOWLY)
        host_skip_time(upgrade.new_loop->host, 3 * SECOND);
    return upgrade.fault != SUCCESSOR_CANNOT_REREAD && __real_store_reread(store);
}

bool __wrap_sharechain_load_newer(struct sharechain *chain)
{
    if (upgrade.fault == SUCCESSOR_OF_SLOW_RELEASE) {
        struct header_node best = *header_chain_best(sharechain_headers(chain));
        best.pace = PACE_USUAL;
        header_store_put(sharechain_headers(chain), &best);
    }
    return upgrade.fault != SUCCESSOR_CANNOT_LOAD_NEWER && __real_sharechain_load_newer(chain);
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

bool net_predecessor_find(struct net_predecessor *predecessor)
{
    if (!upgrade.is_under_way || !upgrade.is_new_turn)
        return false;
    *predecessor = (struct net_predecessor){.socket = -1, .lock = upgrade.store_lock, .errors = -1};
    upgrade.store_lock = -1;
    return true;
}

void net_predecessor_replace(const struct net_predecessor *)
{
}

void net_predecessor_share_errors(struct net_predecessor *)
{
}

int net_inherited_file(int)
{
    // The lock of the accounts is the only inherited file.
    if (!upgrade.is_under_way || !upgrade.is_new_turn)
        return -1;
    int lock = upgrade.accounts_lock;
    upgrade.accounts_lock = -1;
    return lock;
}

void net_inherited_close(void)
{
    if (upgrade.accounts_lock >= 0)
        close(upgrade.accounts_lock);
    upgrade.accounts_lock = -1;
}
