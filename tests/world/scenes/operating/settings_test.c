// What an admin changes on the page Settings, and what the node refuses there.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/mining/swarm/identity_file.h"
#include "sharechain/pool/built_in.h"
#include "sharechain/store/store.h"
#include "tests/support/raw_store.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

struct owner {
    struct scene scene;
    struct client *admin;
};

// A node whose pool and daemons were set in a browser.
static struct owner begin(struct scene scene)
{
    scene_use_setup(&scene);
    scene_start(&scene);
    return (struct owner){scene, client_with_role(scene.node, "admin")};
}

__attribute__((format(printf, 3, 4))) static struct answer post(const struct owner *owner,
                                                                const char *card,
                                                                const char *format, ...)
{
    char body[8192];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(body, sizeof(body), format, arguments);
    va_end(arguments);
    world_advance(owner->scene.world, SECOND); // stays below the rate limit
    return client_post(owner->admin, world_text(owner->scene.world, "settings/%s", card), body);
}

static void assert_saved(struct answer answer)
{
    assert_contains(answer.text, "\"is_saved\":true");
    assert_true(json_is_null(value_at(answer.json, "problem")));
}

static void assert_refused(struct answer answer, int status, const char *words)
{
    assert_contains(answer.text, words);
    assert_int_equal(answer.status, status);
}

static const char *value_of(const struct owner *owner, const char *key)
{
    struct json_value row = json_first(json_get(shoal_ask(owner->scene.node, "config"), "values"));
    while (!json_text_equals(json_get(row, "name"), key))
        row = json_next(row);
    return text_at(row, "value");
}

static const char *pool_name(const struct owner *owner)
{
    return text_at(shoal_ask(owner->scene.node, "status"), "pool.name");
}

static void restart(const struct owner *owner)
{
    shoal_stop(owner->scene.node);
    shoal_start(owner->scene.node);
}

static void await_restart(const struct owner *owner, struct answer answer)
{
    assert_saved(answer);
    assert_true(truth_at(answer.json, "restarts"));
    world_advance(owner->scene.world, 2 * SECOND);
    assert_true(shoal_is_running(owner->scene.node));
}

// The first node of a pool of this name on the daemon's chain.
static struct shoal *add_other_pool(struct world *world, struct coin_daemon *daemon,
                                    const char *name, const char *more)
{
    struct pool_error error;
    struct pool pool = coin_daemon_pool(daemon);
    assert_true(pool_set(&pool, "name", name, &error) && pool_finish(&pool, &error));
    struct shoal *node = shoal_new(world, name, &pool);
    shoal_configure(node, "daemon = %s\n%s", coin_daemon_url(daemon), more);
    shoal_start(node);
    scene_await_work(node);
    return node;
}

static const char *invitation_of(struct shoal *node)
{
    return text_at(shoal_ask(node, "{\"command\":\"invitation\",\"address\":\"%s\"}",
                             host_ip(shoal_host(node))),
                   "invitation");
}

WORLD_TEST(changed_password_of_the_daemon_is_repaired_and_never_shown)
{
    struct owner owner = begin(scene_prepare(world));
    struct shoal *node = owner.scene.node;
    const char *url = coin_daemon_url(owner.scene.daemon);
    coin_daemon_require(owner.scene.daemon, "ada:p\"w #1,@/x\"");
    world_advance(world, 2 * MINUTE);
    assert_true(json_is_text(value_at(shoal_ask(node, "status"), "stratum.pause_reason")));

    struct answer wrong = post(&owner, "daemon", "{'url':'%s','user':'ada','password':'old'}", url);
    assert_refused(wrong, 400, "rejected the user and password");
    assert_string_equal(text_at(wrong.json, "parameter"), "password");
    const char *login = "'user':' ada ','password':'p\\\"w #1,@/x\\\"'";
    struct answer tested = post(&owner, "daemon", "{'mode':'test','url':'%s',%s}", url, login);
    assert_contains(text_at(tested.json, "result"), "on the chain devchain at block 2100");
    restart(&owner);
    assert_string_equal(value_of(&owner, "daemon"), url);

    assert_saved(post(&owner, "daemon", "{'url':'%s',%s}", url + strlen("http://"), login));
    scene_await_work(node);
    restart(&owner);
    scene_await_work(node);
    struct json_value shown = client_read(owner.admin, "settings");
    assert_string_equal(text_at(shown, "daemons.0.user"), "ada");
    assert_true(truth_at(shown, "daemons.0.has_password"));
    const char *const texts[] = {client_get(owner.admin, "settings").text,
                                 client_get(owner.admin, "config").text,
                                 client_get(owner.admin, "audit").text, shoal_log(node)};
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++)
        assert_true(strstr(texts[i], "w #1") == nullptr && strstr(texts[i], "w%20") == nullptr);
    assert_contains(texts[2], "mode=save daemon=http://***@");
    assert_contains(texts[2], "refused: The test failed");
}

WORLD_TEST(lines_of_the_daemons_own_file_work_or_are_explained)
{
    struct owner owner = begin(scene_prepare_merged(world));
    const char *hash = "5a8257571875d0d6ee80df0741c45e5b$"
                       "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";
    const char *form = "{'url':'%s','user':'%s','password':'%s'}";
    for (int is_aux = 0; is_aux <= 1; is_aux++) {
        struct coin_daemon *daemon = is_aux ? owner.scene.aux_daemon : owner.scene.daemon;
        const char *card = is_aux ? "aux-daemon" : "daemon", *url = coin_daemon_url(daemon);
        coin_daemon_require(daemon, world_text(world, "ada:%s", hash)); // it may be the password
        assert_saved(post(&owner, card, form, url, "ada", hash));
        coin_daemon_require(daemon, "ada:secret");
        struct answer wrong = post(&owner, card, form, url, "ada", hash);
        assert_refused(wrong, 400, "Your password");
        assert_string_equal(text_at(wrong.json, "parameter"), "password");
        assert_null(strstr(wrong.text, "5a82"));
        assert_refused(post(&owner, card, form, "rpcconnect=daemon", "ada", "secret"), 400,
                       "is a line of the full node's own configuration");
        assert_saved(post(&owner, card, form, url, "rpcuser=ada", "rpcpassword=secret"));
    }
    restart(&owner);
    scene_await_work(owner.scene.node);
    assert_int_equal(integer_at(shoal_ask(owner.scene.node, "status"), "aux_daemons.ready"), 1);
}

WORLD_TEST(stored_password_stays_with_its_url)
{
    struct owner owner = begin(scene_prepare(world));
    struct coin_daemon *other = coin_daemon_new(world, "other", "devchain");
    const char *url = coin_daemon_url(owner.scene.daemon), *other_url = coin_daemon_url(other);
    coin_daemon_require(owner.scene.daemon, "ada:secret");
    coin_daemon_require(other, "ada:secret");
    assert_saved(post(&owner, "daemon", "{'url':'%s','user':'ada','password':'secret'}", url));
    assert_saved(post(&owner, "daemon", "{'url':'%s','user':'ada','password':''}", url));
    assert_refused(post(&owner, "daemon", "{'url':'%s','user':'ada'}", other_url), 400,
                   "Enter the password");
    assert_refused(post(&owner, "daemon", "{'url':'%s'}", other_url), 400, "rejected the user");
}

// The node sends daemon-user and daemon-password to every daemon. The other daemon would accept
// them, so a saved URL would prove that it has received them.
WORLD_TEST(password_of_the_file_goes_to_no_url_of_a_browser)
{
    struct owner owner = begin(scene_prepare_merged(world));
    static const char *const cards[][2] = {{"daemon", "devchain-scrypt"},
                                           {"aux-daemon", "devchain-aux"}};
    static const char *const logins[][3] = {{"password", "secret", ":secret"},
                                            {"user", "ada", "ada:"}};
    for (size_t i = 0; i < 2; i++) {
        const char *card = cards[i][0];
        struct coin_daemon *other = coin_daemon_new(world, cards[i][1], cards[i][1]);
        for (size_t k = 0; k < 2; k++) {
            const char *key = world_text(world, "%s-%s", card, logins[k][0]);
            coin_daemon_require(other, logins[k][2]);
            shoal_configure(owner.scene.node, "%s = %s", key, logins[k][1]);
            assert_refused(post(&owner, card, "{'url':'%s'}", coin_daemon_url(other)), 409,
                           world_text(world, "sets %s.", key));
            shoal_configure(owner.scene.node, "%s =", key);
        }
    }
}

static const char *write_cookie(struct world *world, const char *login)
{
    const char *folder = world_text(world, "%s/.devchain", world_folder(world));
    const char *path = world_text(world, "%s/.cookie", folder);
    assert_int_equal(mkdir(folder, 0700), 0);
    FILE *file = fopen(path, "w");
    assert_true(file != nullptr && fputs(login, file) >= 0 && fclose(file) == 0);
    return path;
}

WORLD_TEST(cookie_file_is_found_by_the_node_and_goes_to_no_other_url)
{
    world_use_own_home(world);
    struct owner owner = begin(scene_prepare(world));
    const char *url = coin_daemon_url(owner.scene.daemon);
    assert_refused(post(&owner, "daemon", "{'place':'local'}"), 400, "No devchain answers");
    struct coin_daemon *local = coin_daemon_new(world, "node", "devchain");
    coin_daemon_use_usual_port(local);
    coin_daemon_require(local, "__cookie__:1234");
    coin_daemon_require(owner.scene.daemon, "__cookie__:1234");
    const char *cookie = write_cookie(world, "__cookie__:1234");
    assert_saved(post(&owner, "daemon", "{'place':'local'}"));
    assert_string_equal(value_of(&owner, "daemon-cookie"), cookie);
    assert_refused(post(&owner, "daemon", "{'url':'%s'}", url), 400, "rejected the user");
    assert_refused(post(&owner, "daemon", "{'url':'%s','cookie':'%s'}", url, cookie), 400,
                   "Unknown field");
    shoal_configure(owner.scene.node, "daemon-cookie = %s", cookie);
    assert_refused(post(&owner, "daemon", "{'url':'%s'}", url), 400, "does not send its cookie");
}

WORLD_TEST(daemons_of_both_coins_must_answer_on_their_chains)
{
    struct owner owner = begin(scene_prepare_merged(world));
    const char *own = coin_daemon_url(owner.scene.daemon);
    const char *aux = coin_daemon_url(owner.scene.aux_daemon);
    assert_refused(post(&owner, "daemon", "{'url':'%s'}", aux), 400, "devchain-aux");
    assert_refused(post(&owner, "aux-daemon", "{'url':'%s'}", own), 400, "devchain-scrypt");
    assert_refused(post(&owner, "daemon", "{'url':'daemon:1'}"), 400, "connection refused");
    assert_refused(post(&owner, "daemon", "{'url':''}"), 400, "Enter the URL");
    assert_saved(post(&owner, "aux-daemon", "{'url':''}"));
    assert_string_equal(value_of(&owner, "aux-daemon"), "");
    assert_saved(post(&owner, "aux-daemon", "{'url':'%s'}", aux));
    world_advance(world, MINUTE);
    rig_submit(rig_start(owner.scene.node, "ben"), SHARE_BLOCK);
    world_until(world, coin_daemon_height(owner.scene.aux_daemon) == 1, MINUTE);
}

WORLD_TEST(only_admins_change_keys_that_nothing_overrides)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "coin-price = 5\nupstream-password = hidden");
    scene_start(&scene);
    struct owner owner = {scene, client_with_role(scene.node, "operator")};
    assert_int_equal(post(&owner, "prices", "{'power_price':'1'}").status, 403);
    assert_int_equal(client_get(owner.admin, "settings").status, 403);
    owner.admin = client_with_role(scene.node, "admin");
    assert_refused(post(&owner, "prices", "{'coin_price':'6'}"), 409, "node.conf sets coin-price");
    assert_refused(post(&owner, "daemon", "{'url':'other:1'}"), 409, "sets daemon.");
    assert_refused(post(&owner, "daemon", "{'url':'%s'}", coin_daemon_url(scene.daemon)), 409,
                   "sets daemon.");
    assert_refused(post(&owner, "pool", "{'pool':'regtest'}"), 409, "sets pool.");
    assert_refused(post(&owner, "fall-back", "{'urls':'a:1'}"), 409, "sets upstream-password");
    assert_contains(client_get(owner.admin, "settings").text, "\"key\":\"coin-price\"");

    shoal_configure(scene.node, "notify-away = 3"); // waits for a reload
    assert_saved(post(&owner, "prices", "{'power_price':' 0,30 ','devices':'1','currency':'€'}"));
    assert_string_equal(value_of(&owner, "currency"), "€");
    assert_string_equal(value_of(&owner, "power-price"), "0.3");
    assert_string_equal(value_of(&owner, "devices"), "1");
    assert_string_equal(value_of(&owner, "notify-away"), "10");
    assert_refused(post(&owner, "prices", "{'power_price':'cheap'}"), 400, "is not a number");
    assert_refused(post(&owner, "prices", "{'power_price':'1.444'}"), 400, "ambiguous");
    assert_refused(post(&owner, "prices", "{'power_price':'1,444'}"), 400, "ambiguous");
    assert_saved(post(&owner, "prices", "{'power_price':''}"));
    assert_string_equal(value_of(&owner, "power-price"), "0");
}

WORLD_TEST(line_breaks_and_quotes_add_no_key)
{
    struct owner owner = begin(scene_prepare(world));
    const char *key = "http-public = 0";
    assert_refused(post(&owner, "fall-back", "{'user':'a\\\"\\n%s'}", key), 400, "line break");
    assert_refused(post(&owner, "fall-back", "{'password':'a\\r%s'}", key), 400, "line break");
    assert_refused(post(&owner, "daemon", "{'url':'daemon\\n%s'}", key), 400, "line break");
    assert_refused(post(&owner, "fall-back", "{'user':'a\\\" #b'}"), 400, "cannot be saved");
    assert_refused(post(&owner, "fall-back", "{'user':'{adress}'}"), 400, "unknown text");
    assert_saved(post(&owner, "fall-back", "{'user':'a\\\"b ;c = d'}"));
    restart(&owner);
    assert_string_equal(value_of(&owner, "upstream-user"), "a\"b ;c = d");
    assert_string_equal(value_of(&owner, "http-public"), "1");
}

WORLD_TEST(fall_back_pool_must_accept_a_subscription)
{
    struct owner owner = begin(scene_prepare(world));
    struct foreign_pool *pool = foreign_pool_new(world, "pool");
    const char *url = foreign_pool_url(pool);
    const char *other = foreign_pool_url(foreign_pool_new(world, "other"));
    assert_refused(post(&owner, "fall-back", "{'urls':'%s\\npool:1'}", url), 400, "pool:1 fails");
    foreign_pool_settings(pool)->fault = FOREIGN_HANGS;
    assert_refused(post(&owner, "fall-back", "{'urls':'%s'}", url), 400, "no answer");
    foreign_pool_settings(pool)->fault = FOREIGN_WORKS;
    foreign_pool_settings(pool)->password = "hidden";
    assert_saved(post(&owner, "fall-back", "{'urls':'%s','password':'hidden'}", url));
    assert_refused(post(&owner, "fall-back", "{'urls':'%s'}", other), 400, "password again");
    assert_saved(post(&owner, "fall-back", "{'urls':'%s, pool'}", url));
    coin_daemon_stop(owner.scene.daemon);
    world_advance(world, 2 * MINUTE);
    struct rig *rig = rig_start(owner.scene.node, "ben");
    world_until(world, rig_works_on(rig, foreign_pool_tip(pool)), MINUTE);
}

WORLD_TEST(new_fall_back_pool_needs_a_user_that_is_no_factory_address)
{
    static const char *const users[] = {"", " ", "BC1Q7N70RUMYV6LVU8AVPML0C3UGGVSSFU52EGUM3Q.axe"};
    struct owner owner = begin(scene_prepare(world));
    foreign_pool_new(world, "pool");
    for (size_t i = 0; i < sizeof(users) / sizeof(users[0]); i++)
        assert_refused(post(&owner, "fall-back", "{'urls':'pool:3333','user':'%s'}", users[i]), 400,
                       "\"parameter\":\"user\"");
    assert_saved(post(&owner, "fall-back", "{'urls':'pool:3333','user':'ben'}"));
    assert_saved(post(&owner, "fall-back", "{'urls':'pool:3333','user':''}"));
}

WORLD_TEST(split_needs_a_pool_and_applies_at_once)
{
    struct owner owner = begin(scene_prepare(world));
    struct foreign_pool *pool = foreign_pool_new(world, "pool");
    assert_refused(post(&owner, "fall-back", "{'share':'90'}"), 400, "upstream-share: ");
    assert_saved(post(&owner, "fall-back", "{'urls':'pool:3333','share':' 100 %%'}"));
    assert_string_equal(value_of(&owner, "upstream-share"), "100");
    assert_refused(post(&owner, "fall-back", "{'share':'101%%'}"), 400, "from 0 to 100");
    assert_refused(post(&owner, "fall-back", "{'share':'0.9'}"), 400, "not a whole number");
    assert_refused(post(&owner, "fall-back", "{'share':'%%'}"), 400, "not a whole number");
    assert_refused(post(&owner, "fall-back", "{'urls':''}"), 400, "upstream-share: ");
    struct rig *rig = rig_start(owner.scene.node, "ben");
    world_until(world, rig_works_on(rig, foreign_pool_tip(pool)), SECOND);
    assert_saved(post(&owner, "fall-back", "{'share':''}"));
    world_until(world, !rig_works_on(rig, foreign_pool_tip(pool)), SECOND);
}

WORLD_TEST(own_port_for_miners_is_no_fall_back_pool)
{
    struct owner owner = begin(scene_prepare(world));
    const char *const hosts[] = {"127.0.0.1", "node", host_ip(shoal_host(owner.scene.node))};
    for (size_t i = 0; i < sizeof(hosts) / sizeof(hosts[0]); i++)
        assert_refused(post(&owner, "fall-back", "{'urls':'stratum+tcp://%s:3333'}", hosts[i]), 400,
                       "own port for miners");
    struct shoal *other = add_other_pool(world, owner.scene.daemon, "other", "");
    assert_saved(post(&owner, "fall-back", "{'urls':'%s:3333'}", host_ip(shoal_host(other))));
}

WORLD_TEST(ports_are_tested_and_a_free_one_is_offered)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "stratum-listen =\npeer-listen =");
    struct owner owner = begin(scene);
    coin_daemon_use_usual_port(coin_daemon_new(world, "node", "devchain"));
    unsigned taken = shoal_pool(scene.node)->chain->rpc_port;
    assert_refused(post(&owner, "ports", "{'stratum_port':'%u'}", taken), 400,
                   world_text(world, "Port %u is free", taken + 1));
    assert_refused(post(&owner, "ports", "{'stratum_port':'8400'}"), 400, "for other nodes");
    assert_refused(post(&owner, "ports", "{'peer_port':'84o0'}"), 400, "1 to 65535");
    assert_refused(post(&owner, "ports", "{'peer_port':'65536'}"), 400, "1 to 65535");

    struct answer answer = post(&owner, "ports", "{'stratum_port':' 3400','peer_port':'8400'}");
    assert_saved(answer);
    assert_false(truth_at(answer.json, "restarts"));
    assert_int_equal(integer_at(shoal_ask(scene.node, "status"), "stratum.port"), 3400);
    await_restart(&owner, post(&owner, "ports", "{'peer_port':'8500'}"));
    assert_int_equal(integer_at(shoal_ask(scene.node, "dht"), "own.port"), 8500);
}

WORLD_TEST(invitation_to_the_current_pool_gives_its_seed_in_both_cards)
{
    struct owner owner = begin(scene_prepare(world));
    struct shoal *peers[] = {scene_add_node(&owner.scene, "ann"),
                             scene_add_node(&owner.scene, "ben")};
    const char *const bodies[][2] = {{"seeds", "seeds"}, {"pool", "invitation"}};
    const char *stranger = invitation_of(add_other_pool(world, owner.scene.daemon, "other", ""));
    assert_refused(post(&owner, "seeds", "{'seeds':'%s'}", stranger), 400, "another pool, other");
    assert_refused(post(&owner, "seeds", "{'seeds':'%.200s'}", stranger), 400, "cut short");
    for (size_t i = 0; i < 2; i++) {
        shoal_start(peers[i]);
        world_advance(world, MINUTE);
        struct answer answer =
            post(&owner, bodies[i][0], "{'%s':'Hi! %s'}", bodies[i][1], invitation_of(peers[i]));
        assert_saved(answer);
        assert_false(truth_at(answer.json, "restarts"));
    }
    for (size_t i = 0; i < 2; i++)
        assert_contains(value_of(&owner, "seed"), host_ip(shoal_host(peers[i])));
}

WORLD_TEST(private_pool_is_created_and_its_founder_stops_being_the_first_node)
{
    struct owner owner = begin(scene_prepare(world));
    struct shoal *node = owner.scene.node;
    const char *wish = "'pool':'new','private':'1','rendezvous':'0'";
    assert_refused(post(&owner, "pool", "{%s,'pool_name':'?','hashrate':'1k'}", wish), 400,
                   "\"parameter\":\"pool_name\"");
    assert_refused(post(&owner, "pool", "{%s,'pool_name':'a'}", wish), 400, "Enter a hashrate");
    await_restart(&owner,
                  post(&owner, "pool", "{%s,'pool_name':'My Clüb!','hashrate':'1k'}", wish));
    assert_string_equal(pool_name(&owner), "my-club");
    scene_await_work(node);
    assert_true(truth_at(client_read(owner.admin, "invitation"), "has_secret"));
    assert_refused(post(&owner, "seeds", "{'secret':'hush'}"), 400, "64 digits");

    struct scene guest = owner.scene;
    guest.node = shoal_new(world, "guest", shoal_pool(node));
    scene_use_setup(&guest);
    shoal_start(guest.node);
    struct owner other = {guest, client_with_role(guest.node, "admin")};
    await_restart(&other, post(&other, "pool", "{'invitation':'%s'}", invitation_of(node)));
    world_until(world, count_at(shoal_ask(node, "peers"), "peers") == 1, MINUTE);
    world_advance(world, MINUTE);
    assert_saved(post(&owner, "seeds", "{'seeds':'','first_node':'0','private':'1'}"));
    assert_string_equal(value_of(&owner, "first-node"), "0");
    world_until(world, count_at(shoal_ask(node, "peers"), "peers") == 1, 10 * MINUTE);
}

WORLD_TEST(older_invitation_does_not_remove_the_secret)
{
    struct owner owner = begin(scene_prepare(world));
    struct shoal *peer = scene_add_node(&owner.scene, "ann");
    shoal_start(peer);
    const char *older = invitation_of(peer);
    await_restart(&owner, post(&owner, "seeds", "{'private':'1'}"));
    assert_refused(post(&owner, "pool", "{'invitation':'%s'}", older), 400, "has no secret");
    assert_refused(post(&owner, "seeds", "{'seeds':'%s','private':'1'}", older), 400,
                   "has no secret");
    await_restart(&owner, post(&owner, "seeds", "{'seeds':'%s','private':'0'}", older));
    assert_string_equal(value_of(&owner, "secret"), "");
}

WORLD_TEST(pool_is_created_on_the_coin_of_another_daemon)
{
    struct owner owner = begin(scene_prepare_merged(world));
    struct coin_daemon *daemon = coin_daemon_new(world, "third", "devchain");
    const char *form = "{'pool':'new','pool_name':'club','hashrate':'1k','url':'%s',"
                       "'user':'ada','password':'%s'}";
    coin_daemon_require(daemon, "ada:secret");
    struct answer wrong = post(&owner, "pool", form, coin_daemon_url(daemon), "old");
    assert_refused(wrong, 400, "rejected the user and password");
    assert_string_equal(text_at(wrong.json, "parameter"), "password");
    await_restart(&owner, post(&owner, "pool", form, coin_daemon_url(daemon), "secret"));
    scene_await_work(owner.scene.node);
    assert_string_equal(text_at(shoal_ask(owner.scene.node, "status"), "pool.chain"), "devchain");
    assert_string_equal(value_of(&owner, "aux-daemon"), "");
}

WORLD_TEST(host_names_keep_the_one_in_use)
{
    struct owner owner = begin(scene_prepare(world));
    assert_refused(post(&owner, "hosts", "{'http_hosts':'a<b'}"), 400, "not a host name");
    assert_saved(post(&owner, "hosts",
                      "{'http_hosts':'https://Pool.Example.org:8080/#/',"
                      "'stratum_address':'stratum+tcp://pool.example.org:3'}"));
    assert_string_equal(value_of(&owner, "stratum-address"), "pool.example.org:3");
    client_set_field(owner.admin, HTTP_HOST, "pool.example.org:8080");
    assert_refused(post(&owner, "hosts", "{'http_hosts':'other.example.org'}"), 400,
                   "Keep pool.example.org");
    assert_saved(post(&owner, "hosts", "{'http_hosts':'other.example.org pool.example.org'}"));
    client_set_field(owner.admin, HTTP_ORIGIN, "https://other.example.org"); // behind a proxy
    client_set_field(owner.admin, HTTP_BASE, "/");
    assert_refused(post(&owner, "hosts", "{'http_hosts':'pool.example.org'}"), 400,
                   "Keep other.example.org");
}

WORLD_TEST(seed_must_answer_and_is_used_at_once)
{
    struct owner owner = begin(scene_prepare(world));
    struct shoal *peer = scene_add_node(&owner.scene, "peer");
    shoal_start(peer);
    add_other_pool(world, owner.scene.daemon, "stranger", "");
    assert_refused(post(&owner, "seeds", "{'seeds':'daemon:8400'}"), 400, "does not answer");
    assert_refused(post(&owner, "seeds", "{'seeds':'stranger:8400'}"), 400, "same pool");
    assert_refused(post(&owner, "seeds", "{'seeds':'peer:8400/09%062d'}", 0), 400, "another key");
    assert_refused(post(&owner, "seeds", "{'seeds':'nowhere:8400'}"), 400, "was not found");
    assert_int_equal(count_at(shoal_ask(owner.scene.node, "peers"), "peers"), 0);
    struct answer answer = post(&owner, "seeds", "{'seeds':'--seed peer:8400\\ndaemon:8400'}");
    assert_saved(answer);
    assert_contains(answer.text, "peer:8400 answers. The seed daemon:8400 does not answer.");
    world_until(world, count_at(shoal_ask(owner.scene.node, "peers"), "peers") == 1, MINUTE);
}

WORLD_TEST(earlier_pool_keeps_its_payments_and_takes_the_node_back)
{
    struct owner owner = begin(scene_prepare(world));
    struct shoal *node = owner.scene.node;
    const char *first = pool_name(&owner);
    const char *secret =
        "secret = 1111111111111111111111111111111111111111111111111111111111111111";
    struct shoal *other = add_other_pool(world, owner.scene.daemon, "other", secret);
    inbox_new(world, "hook");
    client_post(owner.admin, "notifications/add", "{'url':'http://hook/x'}");
    rig_submit(owner.scene.rig, SHARE_BLOCK);
    world_advance(world, MINUTE);
    const char *block = text_at(shoal_ask(node, "blocks"), "blocks.0.id");
    const char *payments = world_text(world, "addresses/%s/payments", rig_address(owner.scene.rig));

    await_restart(&owner, post(&owner, "pool", "{'pool':'Join: %s'}", invitation_of(other)));
    assert_string_equal(pool_name(&owner), "other");
    scene_await_work(node);
    assert_int_equal(count_at(shoal_ask(node, "peers"), "peers"), 1);
    assert_contains(client_get(owner.admin, payments).text, block);
    assert_int_equal(count_at(shoal_ask(node, "notifications"), "receivers"), 1);
    assert_refused(post(&owner, "seeds", "{'seeds':''}"), 400, "cannot find the others");
    assert_refused(post(&owner, "pool", "{'pool':'%s'}", invitation_of(other)), 409, "already");
    restart(&owner);

    struct json_value earlier = value_at(client_read(owner.admin, "settings"), "pools.1");
    assert_string_equal(text_at(earlier, "name"), first);
    assert_refused(
        post(&owner, "pool", "{'pool':'%s','seeds':'other:8400'}", text_at(earlier, "value")), 400,
        "does not answer");
    await_restart(&owner, post(&owner, "pool", "{'pool':'%s'}", text_at(earlier, "value")));
    scene_await_work(node);
    assert_string_equal(value_of(&owner, "secret"), "");
    assert_string_equal(text_at(shoal_ask(node, "blocks"), "blocks.0.id"), block);
    assert_contains(client_get(owner.admin, payments).text, block);
}

// The restart would cut off the backup, and would race with the new process of the upgrade.
WORLD_TEST(pool_is_not_changed_during_a_backup_or_an_upgrade)
{
    struct owner owner = begin(scene_prepare(world));
    struct shoal *node = owner.scene.node;
    const char *first = pool_name(&owner);
    const char *invitation = invitation_of(add_other_pool(world, owner.scene.daemon, "other", ""));
    const char *body = world_text(world, "{'pool':'%s'}", invitation);
    struct net_loop *backup = shoal_ask_and_stay(node, "backup/begin");
    assert_refused(post(&owner, "pool", "%s", body), 409, "a backup is in progress");
    assert_saved(post(&owner, "prices", "{'coin_price':'7'}")); // needs no restart
    shoal_hang_up(backup);

    world_advance(world, SECOND);
    shoal_ask(node, "upgrade");
    assert_refused(client_post(owner.admin, "settings/pool", body), 409, "An upgrade or a backup");
    world_advance(world, MINUTE);
    assert_string_equal(pool_name(&owner), first);
    await_restart(&owner, post(&owner, "pool", "%s", body));
    assert_string_equal(pool_name(&owner), "other");
}

static const char *file_of(struct shoal *node)
{
    struct buffer text = buffer_init(65536);
    struct buffer json = buffer_init(65536);
    pool_write_text(shoal_pool(node), &text);
    for (size_t i = 0; i < text.size; i++)
        text.data[i] = text.data[i] == '\'' ? ' ' : text.data[i]; // client.h replaces them
    struct json_writer writer = json_writer_init(&json);
    json_write_text_sized(&writer, nullptr, (const char *)text.data, text.size);
    const char *quoted = world_text(shoal_world(node), "%.*s", (int)json.size, json.data);
    buffer_clear(&text);
    buffer_clear(&json);
    return quoted;
}

WORLD_TEST(pool_with_a_late_anchor_cannot_be_joined)
{
    struct owner owner = begin(scene_prepare(world));
    struct pool pool = *shoal_pool(owner.scene.node);
    pool.chain = chain_params_by_name("bitcoincash-regtest");
    pool.anchor_height = 2016;
    header_encode(&(struct header){.time = pool.chain->fast_time, .bits = pool.chain->bits_limit},
                  pool.anchor_header);
    const char *file = file_of(shoal_new(world, "late", &pool));
    assert_refused(post(&owner, "pool", "{'pool':%s}", file), 400, "anchor is too late");
}

WORLD_TEST(pool_of_another_coin_needs_its_daemon_and_a_seed)
{
    struct owner owner = begin(scene_prepare_merged(world));
    struct coin_daemon *daemon = coin_daemon_new(world, "third", "devchain");
    const char *file = file_of(add_other_pool(world, daemon, "other", ""));
    const char *url = coin_daemon_url(daemon);
    const char *path = world_text(world, "%s/other.pool", world_folder(world));
    const char *fall_back = foreign_pool_url(foreign_pool_new(world, "pool"));
    assert_saved(post(&owner, "fall-back", "{'urls':'%s','share':'1'}", fall_back));
    assert_saved(post(&owner, "prices", "{'coin_price':'80','power_price':'2'}"));
    assert_refused(post(&owner, "pool", "{'pool':'%s'}", path), 400, "Choose a public pool");
    assert_refused(post(&owner, "pool", "{'pool':'name = x'}"), 400, "not a valid pool file");
    assert_refused(post(&owner, "pool", "{'pool':%s}", file), 400, "is on devchain-scrypt");
    assert_refused(post(&owner, "pool", "{'pool':%s,'url':'%s'}", file, url), 400, "Enter a seed");
    assert_refused(post(&owner, "pool", "{'pool':%s,'url':'%s','seeds':'third:1'}", file, url), 400,
                   "does not answer");
    await_restart(&owner,
                  post(&owner, "pool", "{'pool':%s,'url':'%s','seeds':'other:8400'}", file, url));
    scene_await_work(owner.scene.node);
    assert_string_equal(value_of(&owner, "upstream-url"), "");
    assert_string_equal(value_of(&owner, "coin-price"), "0");
    assert_string_equal(value_of(&owner, "power-price"), "2");
    const char *earlier = text_at(client_read(owner.admin, "settings"), "pools.1.value");
    await_restart(&owner, post(&owner, "pool", "{'pool':'%s'}", earlier));
    scene_await_work(owner.scene.node);
    assert_string_equal(value_of(&owner, "aux-daemon"), coin_daemon_url(owner.scene.aux_daemon));
    assert_string_equal(value_of(&owner, "upstream-url"), fall_back);
    assert_string_equal(value_of(&owner, "coin-price"), "80");
}

WORLD_TEST(built_in_pool_is_joined_by_its_name)
{
    struct pool pool;
    struct owner owner = begin(scene_prepare(world));
    assert_true(pool_built_in_find("regtest", &pool));
    const char *url = coin_daemon_url(coin_daemon_new_built_in(world, "regtest", &pool));
    struct answer tested = post(&owner, "pool", "{'mode':'test','pool':'RegTest','url':'%s'}", url);
    assert_contains(tested.text, "Anyone can list the IP addresses");
    await_restart(&owner, post(&owner, "pool", "{'pool':'RegTest','url':'%s'}", url));
    assert_string_equal(pool_name(&owner), "regtest");
}

// Gives the node an identity for test chains whose nonce is shortly before one for real chains.
static void give_test_identity(struct shoal *node)
{
    struct error error;
    struct identity identity;
    struct shoal *donor = shoal_new(shoal_world(node), "donor", shoal_pool(node));
    shoal_give_identity(donor);
    assert_int_equal(identity_file_read(world_text(shoal_world(donor), "%s/" IDENTITY_FILE_NAME,
                                                   shoal_data(donor)),
                                        nullptr, 0, &identity, &error),
                     IDENTITY_FILE_READ);
    identity.pow_nonce -= 10000;
    assert_true(identity_search(&identity, IDENTITY_PUZZLE_BITS_TEST, 5000));
    assert_true(identity_file_write(
        world_text(shoal_world(node), "%s/" IDENTITY_FILE_NAME, shoal_data(node)), &identity,
        &error));
}

WORLD_TEST(node_of_a_test_chain_joins_a_real_one_with_its_keys)
{
    struct error error;
    struct identity saved;
    struct pool pool;
    struct owner owner = begin(scene_prepare(world));
    struct shoal *node = owner.scene.node;
    give_test_identity(node);
    restart(&owner);
    const char *key = strchr(text_at(shoal_ask(node, "dht"), "own.seed"), '/');
    assert_true(pool_built_in_find("litecoin", &pool));
    const char *url = coin_daemon_url(coin_daemon_new_built_in(world, "litecoind", &pool));
    await_restart(&owner, post(&owner, "pool", "{'pool':'litecoin','url':'%s'}", url));
    assert_string_equal(pool_name(&owner), "litecoin");
    assert_int_equal(identity_file_read(
                         world_text(shoal_world(node), "%s/" IDENTITY_FILE_NAME, shoal_data(node)),
                         nullptr, IDENTITY_PUZZLE_BITS, &saved, &error),
                     IDENTITY_FILE_READ);
    const char *earlier = text_at(client_read(owner.admin, "settings"), "pools.1.value");
    await_restart(&owner, post(&owner, "pool", "{'pool':'%s'}", earlier));
    assert_contains(text_at(shoal_ask(node, "dht"), "own.seed"), key);
}

// The kept store of the new pool is not a store.
WORLD_TEST(node_that_cannot_start_in_the_new_pool_returns_to_the_old_one)
{
    struct owner owner = begin(scene_prepare(world));
    const char *first = pool_name(&owner);
    struct shoal *other = add_other_pool(world, owner.scene.daemon, "other", "");
    const char *id = text_at(shoal_ask(other, "status"), "pool.id");
    const char *grain = rig_submit(owner.scene.rig, SHARE_GRAIN);
    const char *data = shoal_data(owner.scene.node);
    assert_int_equal(mkdir(world_text(world, "%s/chain/%.16s.mdb", data, id), 0700), 0);
    await_restart(&owner, post(&owner, "pool", "{'pool':'%s'}", invitation_of(other)));
    assert_int_equal(shoal_logged(owner.scene.node, "cannot start"), 1);
    assert_string_equal(pool_name(&owner), first);
    client_read(owner.admin, "shares/%s", grain);
}

// The first start ends between the two stores, as after a crash.
WORLD_TEST(receivers_survive_an_interrupted_change_of_the_pool)
{
    struct owner owner = begin(scene_prepare(world));
    struct shoal *node = owner.scene.node;
    struct shoal *other = add_other_pool(world, owner.scene.daemon, "other", "");
    const char *obstacle = world_text(world, "%s/chain/%.16s.mdb", shoal_data(node),
                                      text_at(shoal_ask(other, "status"), "pool.id"));
    inbox_new(world, "hook");
    client_post(owner.admin, "notifications/add", "{'url':'http://hook/x'}");
    assert_int_equal(mkdir(obstacle, 0700), 0);
    assert_saved(post(&owner, "pool", "{'pool':'%s'}", invitation_of(other)));
    shoal_kill(node);
    assert_false(shoal_try_start(node));
    assert_int_equal(rmdir(obstacle), 0);
    shoal_start(node);
    assert_string_equal(pool_name(&owner), "other");
    assert_int_equal(count_at(shoal_ask(node, "notifications"), "receivers"), 1);
}

// On a full disk, the store of the new pool stays without any record, also that of its pool.
WORLD_TEST(store_that_stayed_empty_does_not_hide_the_earlier_one)
{
    struct error error;
    struct owner owner = begin(scene_prepare(world));
    struct shoal *node = owner.scene.node;
    struct shoal *other = add_other_pool(world, owner.scene.daemon, "other", "");
    const char *data = shoal_data(node), *chain = world_text(world, "%s/chain", data);
    const char *earlier = world_text(world, "%s/pool-%.16s.conf", data,
                                     text_at(shoal_ask(node, "status"), "pool.id"));
    const char *grain = rig_submit(owner.scene.rig, SHARE_GRAIN);
    inbox_new(world, "hook");
    client_post(owner.admin, "notifications/add", "{'url':'http://hook/x'}");
    await_restart(&owner, post(&owner, "pool", "{'pool':'%s'}", invitation_of(other)));
    shoal_stop(node);
    assert_int_equal(unlink(world_text(world, "%s/store.mdb", chain)), 0);
    store_close(store_lmdb_open(&(struct store_lmdb_options){.path = chain}, &error));
    assert_int_equal(rename(earlier, world_text(world, "%s/setup.conf", data)), 0);
    shoal_start(node);
    client_read(owner.admin, "shares/%s", grain);
    assert_int_equal(count_at(shoal_ask(node, "notifications"), "receivers"), 1);
}

// Of a node that does not run: adds 3 MB of records, or checks that they are there.
static void use_filling(struct shoal *node, bool adds)
{
    char key[16], value[16384];
    struct error error;
    struct buffer found;
    const char *path = world_text(shoal_world(node), "%s/chain", shoal_data(node));
    struct store *store = store_lmdb_open(&(struct store_lmdb_options){.path = path}, &error);
    assert_non_null(store);
    for (int i = 0; i < 200; i++) {
        snprintf(key, sizeof(key), "filling-%03d", i);
        memset(value, i, sizeof(value));
        if (adds)
            store_put(store, STORE_META, key, strlen(key), value, sizeof(value));
        found = buffer_init_fixed(value, sizeof(value));
        assert_true(raw_get(store, STORE_META, key, strlen(key), &found));
        assert_int_equal(found.size, sizeof(value));
    }
    assert_true(store_close(store));
}

WORLD_TEST(downloaded_backup_restores_the_node)
{
    struct owner owner = begin(scene_prepare(world));
    struct shoal *node = owner.scene.node;
    const char *folder = world_folder(world), *path = world_text(world, "%s/saved.tar", folder);
    assert_int_equal(client_get(client_with_role(node, "operator"), "backup.tar").status, 403);
    assert_saved(post(&owner, "prices", "{'coin_price':'7'}"));
    const char *grain = rig_submit(owner.scene.rig, SHARE_GRAIN);
    shoal_stop(node);
    use_filling(node, true);
    shoal_start(node);
    const char *identity = text_at(shoal_ask(node, "dht"), "own.node_id");
    assert_int_equal(client_get(owner.admin, "backup.tar").status, 200);
    struct answer answer = client_get(owner.admin, "backup.tar"); // the first has ended
    assert_string_equal(answer.reply.cache_control, "no-store");
    assert_contains(client_get(owner.admin, "audit").text, "\"action\":\"backup\"");
    FILE *file = fopen(path, "w");
    assert_true(file != nullptr && fwrite(answer.text, answer.size, 1, file) == 1 &&
                fclose(file) == 0);
    shoal_kill(node);

    owner.scene.node = shoal_new(world, "restored", &owner.scene.pool);
    shoal_configure(owner.scene.node, "pool =\nfirst-node =");
    assert_contains(shoal_try(owner.scene.node, "restore %s", path).error, "tar xf");
    // NOLINTNEXTLINE(cert-env33-c): the system's tar must read it
    assert_int_equal(system(world_text(world, "tar -C '%s' -xmf '%s'", folder, path)), 0);
    shoal_run(owner.scene.node, "restore %s/shoal-backup", folder);
    assert_int_equal(access(world_text(world, "%s/shoal-backup/store-000003.part", folder), F_OK),
                     0);
    use_filling(owner.scene.node, false);
    shoal_start(owner.scene.node);
    scene_resume_alone(owner.scene.node);
    assert_string_equal(text_at(shoal_ask(owner.scene.node, "dht"), "own.node_id"), identity);
    assert_string_equal(value_of(&owner, "coin-price"), "7");
    client_read(client_new(owner.scene.node, "visitor"), "shares/%s", grain);
}

WORLD_TEST(page_of_the_first_start_leads_to_the_settings)
{
    struct answer answer =
        client_get(client_new(scene_begin(world).node, "visitor"), "/setup.html");
    assert_int_equal(answer.status, 303);
    assert_string_equal(answer.reply.location, "./#/settings");
}
