// The choice of a header on a chain with easy blocks. The world's scenes of loans cover the others.
#include "node/mining/loans/borrower_empty.h"
#include "tests/support/share_maker.h"
#include "tests/support/unit.h"

#define USUAL_S 600
#define EASY_S  1201

struct scene {
    struct maker_random random;
    struct env env;
    struct chain_params params;
    struct pool pool;
    struct sharechain *chain;
    struct empty_choice choice;
    uint64_t salt;
};

// Returns the anchor, which has 128 times the work of an easy header.
static const struct header_node *scene_open(struct scene *scene)
{
    *scene = (struct scene){.params = *chain_params_by_name("testnet4")};
    maker_env_init(&scene->env, &scene->random, 1);
    maker_pool(&scene->pool, 30, 8);
    scene->params.bits_limit = 0x207fffff;
    scene->pool.chain = &scene->params;
    struct header anchor = header_decode(scene->pool.anchor_header);
    anchor.bits = 0x2000ffff;
    header_encode(&anchor, scene->pool.anchor_header);
    scene->chain = sharechain_new(&scene->env, &scene->pool, nullptr, nullptr);
    return header_chain_anchor(sharechain_headers(scene->chain));
}

static void scene_close(struct scene *scene)
{
    sharechain_free(scene->chain);
    maker_env_clear(&scene->env);
}

static const struct header_node *mine(struct scene *scene, const struct header_node *parent,
                                      uint32_t seconds)
{
    uint8_t bytes[HEADER_SIZE];
    maker_header(scene->chain, parent, parent->time + seconds, ++scene->salt, bytes);
    assert_int_equal(sharechain_add_header(scene->chain, bytes), VERDICT_VALID);
    struct hash256 id = header_id(bytes);
    return header_chain_find(sharechain_headers(scene->chain), &id);
}

// The choice when the peers' templates follow these headers, in this order.
#define CHOOSE(scene, ...) choose(scene, (const struct header_node *[]){__VA_ARGS__, nullptr})

static const struct header_node *choose(struct scene *scene, const struct header_node **followed)
{
    struct hash256 tips[3];
    size_t count = 0;
    for (; followed[count] != nullptr; count++)
        tips[count] = followed[count]->id;
    const struct now now = {.wall = {INT64_C(1000) * followed[0]->time}};
    return borrower_empty_choose(&scene->choice, scene->chain, tips, count, now);
}

UNIT_TEST(stranger_who_is_first_with_an_easy_header_does_not_keep_the_node)
{
    struct scene scene;
    const struct header_node *real = scene_open(&scene);
    for (int block = 0; block < 3; block++) {
        const struct header_node *last = real;
        real = mine(&scene, last, USUAL_S);
        const struct header_node *withheld = mine(&scene, real, EASY_S);
        CHOOSE(&scene, withheld, last);
        assert_ptr_equal(CHOOSE(&scene, withheld, real), real);
        assert_ptr_equal(CHOOSE(&scene, real, withheld), real);
    }
    scene_close(&scene);
}

UNIT_TEST(most_templates_decide_between_easy_headers)
{
    struct scene scene;
    const struct header_node *usual = mine(&scene, scene_open(&scene), USUAL_S);
    const struct header_node *real = mine(&scene, usual, EASY_S);
    const struct header_node *rival = mine(&scene, usual, EASY_S);
    const struct header_node *longer = mine(&scene, rival, EASY_S);
    assert_ptr_equal(CHOOSE(&scene, rival), rival);
    assert_ptr_equal(CHOOSE(&scene, real, rival), rival);
    assert_ptr_equal(CHOOSE(&scene, rival, real, real), real);
    assert_ptr_equal(CHOOSE(&scene, longer), longer);
    assert_ptr_equal(CHOOSE(&scene, longer, real, real), real);
    scene_close(&scene);
}

UNIT_TEST(usual_header_under_an_easy_one_outweighs_any_number_of_templates)
{
    struct scene scene;
    const struct header_node *stale = mine(&scene, scene_open(&scene), USUAL_S);
    assert_ptr_equal(CHOOSE(&scene, stale, stale), stale);
    const struct header_node *real = mine(&scene, mine(&scene, stale, USUAL_S), EASY_S);
    assert_ptr_equal(CHOOSE(&scene, stale, real, stale), real);
    scene_close(&scene);
}
