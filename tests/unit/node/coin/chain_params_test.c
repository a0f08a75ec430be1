#include "node/coin/chain_params.h"

#include "node/coin/address.h"
#include "node/coin/chain_names.h"
#include "tests/support/unit.h"
#include "tests/unit/node/coin/support.h"

UNIT_TEST(rows_are_found_by_their_names_and_codes)
{
    static const struct {
        const char *name;
        unsigned code;
    } chains[] = {{"bitcoin", 1},          {"testnet4", 2},          {"regtest", 4},
                  {"litecoin", 17},        {"litecoin-regtest", 20}, {"devchain", 64},
                  {"devchain-scrypt", 80}, {"bitcoincash", 33},      {"bitcoincash-regtest", 36},
                  {"chipnet", 34}};
    for (size_t i = 0; i < 10; i++) {
        const struct chain_params *row = chain_params_row(i);
        assert_non_null(row);
        assert_string_equal(row->name, chains[i].name);
        assert_int_equal(row->code, chains[i].code);
        assert_ptr_equal(chain_params_by_name(chains[i].name), row);
        assert_ptr_equal(chain_params_by_code(chains[i].code), row);
    }
    assert_null(chain_params_row(10));
}

UNIT_TEST(unknown_names_and_codes_find_nothing)
{
    assert_null(chain_params_by_name(""));
    assert_null(chain_params_by_name("Bitcoin"));
    assert_null(chain_params_by_name("bitcoin "));
    assert_null(chain_params_by_name("testnet3"));
    assert_null(chain_params_by_code(0));
    assert_null(chain_params_by_code(3));
    assert_null(chain_params_by_code(64 + 256));
}

UNIT_TEST(every_row_names_a_daemon_and_a_chain_of_it)
{
    for (size_t i = 0; chain_params_row(i) != nullptr; i++) {
        const struct chain_params *row = chain_params_row(i);
        assert_non_null(row->daemon_name);
        assert_int_equal(row->bech32_prefix == nullptr, row->cashaddr_prefix != nullptr);
        assert_int_equal(row->has_sorted_txs, row->daemon_size_option != nullptr);
        assert_int_equal(row->bits_rule == BITS_ASERT, row->asert.half_life_s != 0);
        assert_non_null(row->rpc_chain_names[0]);
        assert_null(row->rpc_chain_names[3]);
        assert_true(row->rpc_port != 0 && row->spacing != 0);
        assert_int_equal(row->bits_limit == 0, row->bits_rule == BITS_OF_ANCHOR);
    }
}

static void assert_row_is_complete(const struct chain_params *row, enum chain_choice choice)
{
    assert_int_equal(row->title == nullptr, row->coin == nullptr);
    assert_int_not_equal(row->secret_version, 0);
    assert_int_not_equal(row->maturity, 0);
    assert_non_null(row->address_beginnings);
    assert_non_null(strstr(chain_names_of(choice).text, row->name)); // the list is not cut
}

UNIT_TEST(every_row_has_what_messages_need)
{
    const struct chain_params *chain;
    for (size_t i = 0; (chain = chain_params_row(i)) != nullptr; i++) {
        assert_row_is_complete(chain, CHAINS_ALL);
        if (chain->usual_aux_chain != nullptr)
            assert_int_equal(aux_chain_usual(chain)->params.pow, chain->pow);
    }
    for (size_t i = 0; aux_chain_row(i) != nullptr; i++) {
        assert_row_is_complete(&aux_chain_row(i)->params, CHAINS_AUX);
        assert_non_null(aux_chain_row(i)->password_key);
    }
}

// The reason for a refusal comes from a search of all rows, and some have no bech32 prefix.
UNIT_TEST(every_row_refuses_a_wrong_address)
{
    static const char *const texts[] = {"x", "zz1wrong", "1111111111111111111111111111111111"};
    const struct chain_params *chain;
    struct script script;
    for (size_t i = 0; (chain = chain_params_row(i)) != nullptr; i++) {
        for (size_t j = 0; j < sizeof texts / sizeof texts[0]; j++)
            assert_int_not_equal(address_decode(chain, texts[j], strlen(texts[j]), &script),
                                 ADDRESS_OK);
    }
}

UNIT_TEST(names_of_chains_are_listed)
{
    assert_string_equal(chain_names_of(CHAINS_AUX).text,
                        "dogecoin, dogecoin-regtest or devchain-aux");
    assert_string_equal(chain_names_of(CHAINS_REACHING_BEFORE).text, "litecoin");
    assert_string_equal(chain_names_of(CHAINS_MERGED).text, "dogecoin on litecoin");
}

static uint32_t retarget(const char *chain, uint32_t bits, int64_t first_time, int64_t last_time)
{
    return chain_retarget_bits(chain_params_by_name(chain), bits, first_time, last_time);
}

UNIT_TEST(retargets_of_bitcoins_history_are_met)
{
    // Blocks 32256 (the first change), 2016 (limited by the easiest bits), 68544 (the largest
    // increase).
    assert_int_equal(retarget("bitcoin", 0x1d00ffff, 1261130161, 1262152739), 0x1d00d86a);
    assert_int_equal(retarget("bitcoin", 0x1d00ffff, 1231006505, 1233061996), 0x1d00ffff);
    assert_int_equal(retarget("bitcoin", 0x1c05a3f4, 1279008237, 1279297671), 0x1c0168fd);
    assert_int_equal(retarget("testnet4", 0x1c387f6f, 1263163443, 1269211443), 0x1d00e1fd);
}

UNIT_TEST(timespan_is_clamped_to_a_quarter_and_four_times)
{
    int64_t timespan = 2016 * 600;
    uint32_t easier = retarget("bitcoin", 0x1b0404cb, 0, timespan * 4);
    uint32_t harder = retarget("bitcoin", 0x1b0404cb, 0, timespan / 4);
    assert_int_equal(easier, 0x1b10132c);
    assert_int_equal(harder, 0x1b010132);
    assert_int_equal(retarget("bitcoin", 0x1b0404cb, 0, timespan * 4 + 1), easier);
    assert_int_equal(retarget("bitcoin", 0x1b0404cb, 0, UINT32_MAX), easier);
    assert_int_equal(retarget("bitcoin", 0x1b0404cb, 0, timespan / 4 - 1), harder);
    assert_int_equal(retarget("bitcoin", 0x1b0404cb, UINT32_MAX, 0), harder);
    assert_int_not_equal(retarget("bitcoin", 0x1b0404cb, 0, timespan * 4 - 700), easier);
}

UNIT_TEST(litecoin_retargets_whose_product_needs_257_bits)
{
    int64_t timespan = 2016 * 150;
    assert_int_equal(retarget("litecoin", 0x1e0fffff, 0, timespan), 0x1e0fffff);
    // Products of 257 bits; truncated to 256 they would give 1e08850c and 1e0884fc.
    assert_int_equal(retarget("litecoin", 0x1e0fffff, 0, timespan * 4), 0x1e0fffff);
    assert_int_equal(retarget("litecoin", 0x1e0ffffb, 0, timespan * 4), 0x1e0fffff);
    assert_int_equal(retarget("litecoin", 0x1e0fffff, 1500000000, 1500302097), 0x1e0ffbe4);
    assert_int_equal(retarget("litecoin", 0x1e055555, 1500000000, 1500302097), 0x1e0553f6);
    assert_int_equal(retarget("litecoin", 0x1e055555, 0, timespan / 4), 0x1e015555);
}

UNIT_TEST(subsidy_halves_until_nothing_is_left)
{
    const struct chain_params *bitcoin = chain_params_by_name("bitcoin");
    const struct chain_params *litecoin = chain_params_by_name("litecoin");
    const struct chain_params *regtest = chain_params_by_name("regtest");
    assert_int_equal(chain_subsidy(bitcoin, PACE_USUAL, 0), 5000000000);
    assert_int_equal(chain_subsidy(bitcoin, PACE_USUAL, 209999), 5000000000);
    assert_int_equal(chain_subsidy(bitcoin, PACE_USUAL, 840000), 312500000);
    assert_int_equal(chain_subsidy(bitcoin, PACE_USUAL, 6720000), 1);
    assert_int_equal(chain_subsidy(bitcoin, PACE_USUAL, 6930000), 0);
    assert_int_equal(chain_subsidy(litecoin, PACE_USUAL, 839999), 5000000000);
    assert_int_equal(chain_subsidy(litecoin, PACE_USUAL, 840000), 2500000000);
    assert_int_equal(chain_subsidy(regtest, PACE_USUAL, 150), 2500000000);
    // On many processors a shift by 64 or more would return the whole subsidy.
    assert_int_equal(chain_subsidy(bitcoin, PACE_USUAL, 64 * 210000), 0);
    assert_int_equal(chain_subsidy(bitcoin, PACE_USUAL, INT64_MAX), 0);
}
