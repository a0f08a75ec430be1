#include "node/config/topic.h"
#include <string.h>
#include "node/base/encoding/plain_text.h"

const struct config_topic config_topics[] = {
    {.name = "split",
     .hint = "for a split, set upstream-url and upstream-share: see \"shoal help split\"",
     .meaning = "mine at a fall-back pool and at this one",
     .description =
         "A split lets you try shoal and keep most of your income. The pool where you mine today "
         "becomes your fall-back pool. With a 90 % split, each miner works nine minutes for it, "
         "then one minute for this pool. Each pool pays for its own part. If one of them fails, "
         "the other gets all the work.\n\nEnter the fall-back pool and its percentage on the "
         "dashboard's Settings page, or set upstream-url and "
         "upstream-share. \"shoal status\" then shows both parts.",
     .examples = "# Keep 90 % at your fall-back pool\n"
                 "shoal node --pool bitcoincash --upstream-share 90 \\\n"
                 "    --upstream-url stratum+tcp://pool.example.org:3333\n",
     .settings = {"upstream-url", "upstream-share", "upstream-user", "upstream-password"}},
    {.name = "fallback",
     .other_names = {"fall-back", "failover", "backup-pool", "old-pool"},
     .hint = "for a fall-back pool, set upstream-url: see \"shoal help fallback\"",
     .meaning = "mine at another pool while this node has no work",
     .description = "A fall-back pool keeps your miners working while your full node is syncing or "
                    "down. They stay connected to this node, which passes on that pool's "
                    "work. That pool pays for it. The miners return automatically.\n\nEnter the "
                    "pool on the dashboard's Settings page, or set upstream-url. Also keep a "
                    "backup pool in the miner's own settings, in case this node stops.",
     .examples = "# Mine at your fall-back pool until your full node has synced\n"
                 "shoal node --pool bitcoincash \\\n"
                 "    --upstream-url stratum+tcp://pool.example.org:3333\n",
     .settings = {"upstream-url", "upstream-user", "upstream-allow", "upstream-password",
                  "upstream-after", "upstream-back"}},
    {.name = "tor",
     .other_names = {"onion", "socks", "socks5"},
     .hint = "for Tor, set proxy to socks5://127.0.0.1:9050: see \"shoal help tor\"",
     .meaning = "hide this node's IP address",
     .description =
         "Tor hides your IP address from other nodes, fall-back pools and notification services. "
         "Install Tor, then turn it on in the setup or set proxy. Do this before the node's first "
         "start.\n\nBehind Tor the node cannot search for its pool, even if the pool is public. It "
         "needs a seed or an invitation from a node that is already in the pool.\n\nYour full node "
         "needs its own proxy setting. Otherwise it announces your blocks from your IP address.",
     .examples = "# Join through Tor, which runs on this machine\n"
                 "shoal node --pool bitcoincash --proxy socks5://127.0.0.1:9050 \\\n"
                 "    --seed seed.example.org:8400\n",
     .settings = {"proxy", "seed"}},
    {},
};

static bool has_word(const char *text, const char *word)
{
    for (const char *at = text; (at = strstr(at, word)) != nullptr; at++) {
        char after = at[strlen(word)];
        if ((at == text || at[-1] == '-') && (after < 'a' || after > 'z'))
            return true;
    }
    return false;
}

const struct config_topic *config_topic_find(const char *typed)
{
    char plain[64];
    plain_text_name(typed, plain);
    for (const struct config_topic *topic = config_topics; topic->name != nullptr; topic++) {
        bool is_named = has_word(plain, topic->name);
        for (const char *const *other = topic->other_names; *other != nullptr; other++)
            is_named = is_named || has_word(plain, *other);
        if (is_named)
            return topic;
    }
    return nullptr;
}
