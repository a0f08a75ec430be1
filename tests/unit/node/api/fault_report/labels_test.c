// What stays of a text in the fault report, and what becomes a label.
#include <stdio.h>
#include "node/api/fault_report/labels.h"
#include "tests/support/unit.h"

#define SEGWIT "bc1qw508d6qejxtdg4y5r3zarvary0c5xw7kv8f3t4"

// `hidden` is the value of a setting.
static void check(const char *member, const char *hidden, const char *text, const char *expected)
{
    char written[1024] = "";
    struct buffer out;
    struct labels labels = {.out = &out};
    out = buffer_init_fixed(written, sizeof(written) - 1);
    labels_hide(&labels, text_span_of(hidden));
    labels_write_member(&labels, member, text);
    labels_clear(&labels);
    assert_string_equal(written, expected);
}

static void check_text(const char *text, const char *expected)
{
    check("text", "", text, expected);
}

UNIT_TEST(errors_of_the_system_and_of_daemons_stay_whole)
{
    static const char *const texts[] = {
        "Connection refused",
        "No space left on device",
        "Permission denied",
        "address already in use",
        "Read-only file system",
        "Input/output error",
        "No route to host",
        "It reports \"Unknown new rules activated (versionbit 28)\"",
        "Couldn't connect to server",
        "Too many open files",
        "Loading block index...",
        "Work queue depth exceeded",
        "\"bad-cb-amount\" (error -25)",
        "The node's miners have 12.5 TH/s, and 3 % of \"stratum-connections\""};
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++)
        check_text(texts[i], texts[i]);
}

UNIT_TEST(label_keeps_the_kind_and_is_the_same_for_each_form)
{
    check_text("192.168.1.5, 8.8.8.8:8400 and http://192.168.1.5:8332.",
               "<private-ipv4-1>, <public-ipv4-2>:8400 and http://<private-ipv4-1>:8332.");
    check_text("[2a01:4f8::7]:8400 2A01:4f8:0::7 100.64.0.1 127.0.0.1",
               "<public-ipv6-1>:8400 <public-ipv6-1> <reserved-ipv4-2> <loopback-ipv4-3>");
    check_text(SEGWIT ".home BC1QW508D6QEJXTDG4Y5R3ZARVARY0C5XW7KV8F3T4",
               "<bitcoin-p2wpkh-address-1>.<name-2> <bitcoin-p2wpkh-address-1>");
    check_text("1BvBMSEYstWetqTFn5Au4m4GFg7xJaNVN2", "<bitcoin-p2pkh-address-1>");
    check_text("nas.fritz.box abcd.onion ntfy.sh", "<local-host-1> <onion-2> <name-3>");
    check_text("/home/mark/.cookie /home/mark/work:12", "<path-1>/.cookie <path-2>:12");
    check("text", "stratum+tcp", "stratum+tcp://user:block@pool:3333/key?x=1: down",
          "stratum+tcp://***@<name-1>:3333/...: down");
}

UNIT_TEST(allowed_word_is_hidden_where_it_is_a_value)
{
    check("name", "", "home", "<name-1>");
    check("user", "", "open close start", "<name-1>");
    check("user", "", "mark+home,1987+d=512", "<name-1>+<name-2>,<number-3>+d=512");
    check("text", "family", "jobs of pool family", "jobs of pool <name-1>");
    check_text("wrong password 987654 at [2a01::5]:51234",
               "wrong password <number-1> at <public-ipv6-2>:<number-3>");
    check_text("\"\"0.31\" EUR\"", "\"\"<name-1>\"<name-2>\"");
    check_text("\"0,12 or so\" is wrong (\"shoal status\")",
               "\"<name-1>\" is wrong (\"shoal status\")");
    check_text("Worker \"home\", team=home and '42'",
               "Worker \"<name-1>\", team=<name-1> and '<number-2>'");
    check("text", "home", "unknown user home in a home network",
          "unknown user <name-1> in a home network");
    check("text", "open the block!", "wrong: open the block!", "wrong: <name-1>");
    check("text", "4711", "4711 of 4712", "<number-1> of 4712");
}

UNIT_TEST(height_of_a_block_and_long_numbers_are_hidden)
{
    check_text("Block 912345 at 1798761600", "Block <number-1> at <number-2>");
    check_text("at 12:30:01\n\x1b", "at <name-1>:<number-2> <name-3>");
}

UNIT_TEST(time_since_an_event_is_hidden_in_a_sentence)
{
    check_text("no template for 75 s: down", "no template for <number-1> s: down");
    check_text("barred for another 3 h 12 min.", "barred for another <number-1> h <number-2> min.");
    check_text("for 1 d 2 h, in the last 5 hours",
               "for <number-1> d <number-2> h, in the last <number-3> hours");
    check_text("a block every 600 s, for 3 miners", "a block every 600 s, for 3 miners");
    check_text("the clock is about 20 min behind", "the clock is about 20 min behind");
}

UNIT_TEST(user_agent_keeps_its_product_model_and_version)
{
    static const char *const whole[] = {"bitaxe/BM1370/v2.14.0b1",
                                        "NerdQAxe++/BM1370/v1.0.35.1",
                                        "NerdOCTAXE/BM1370/v1.0.36-rc2",
                                        "NMAxe/v2.9.31",
                                        "Antminer S19j Pro",
                                        "Antminer S19 XP|LUXminer 2025.7.10.152155",
                                        "whatsminer/v1.0 (M30S++)",
                                        "Avalon Nano3s/4.11.1",
                                        "IceRiverMiner-v1.1 KS5L",
                                        "LuckyMiner/BM1366/1.2.0",
                                        "xminer-1.2.6",
                                        "xminer_2.4.0",
                                        "HAN_SOLOminer/V1.8.3",
                                        "bosminer-plus-tuner 0.9.0"};
    for (size_t i = 0; i < sizeof(whole) / sizeof(whole[0]); i++)
        check("user_agent", "", whole[i], whole[i]);
}

UNIT_TEST(user_agent_loses_names_addresses_and_serial_numbers)
{
    check("user_agent", "", "bitaxe/v2.14.0-anna/SN123456/10.0.0.7/a4:cf:12:00:11:22",
          "bitaxe/v2.14.0-<name-1>/<name-2>/<private-ipv4-3>/<name-4>");
    check("user_agent", "", "a4-c1-12-07 ip-8.8.4.4 anna1985 axel-miner.example.org",
          "<name-1>-<name-2>-<number-3>-<number-4> ip-<public-ipv4-5> <name-6> <name-7>-<name-8>");
    check("user_agent", "", "AB12-CD34-EF56 555-123-4567",
          "AB12-<name-1>-<name-2> 555-<number-3>-<number-4>");
    check("user_agent", "", "a4,c1,12,07,b3,11", "<name-1>");
    check("user_agent", "", "Tomasic/192.168.001.010", "<name-1>/<name-2>");
    check("user_agent", "annasminer", "AnnasMiner/1.0", "<name-1>/1.0");
}

UNIT_TEST(unknown_method_stays_if_it_looks_like_one)
{
    check("method", "", "mining.capabilities", "mining.capabilities");
    check("method", "", "eth_submitLogin", "eth_submitLogin");
    check("method", "", "mining.pin4711", "<name-1>");
    check("method", "", "anna.example", "<name-1>");
    check("text", "", "mining.anna", "<name-1>");
}
