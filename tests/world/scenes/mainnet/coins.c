#include "tests/world/scenes/mainnet/coins.h"

#define KEY_HASH "1111111111111111111111111111111111111111"
#define P2PKH    "76a914" KEY_HASH "88ac"
#define P2SH     "a914" KEY_HASH "87"
#define P2WPKH   "0014" KEY_HASH
// A node refuses a Dogecoin address with the script of the Litecoin address.
#define OTHER_P2SH "a914222222222222222222222222222222222222222287"

static const struct mainnet_coin bitcoin = {
    .kind = MAINNET_BITCOIN,
    .name = "bitcoin",
    .spacing_s = 600,
    .halving_blocks = 210000,
    .maturity_blocks = 100,
    .anchor_height = 953568,
    .anchor = "00e0ff3f5ddc01c0e95e627ca97a5280f77b86f4be6921e715b3010000000000000000007c5ead00"
              "9231dadb996a9301f5150c8b1001f919965721e37d71a4d476bd20589df42d6ac3400217895e0357",
    .old_blocks = {{0, "000000000019d6689c085ae165831e934ff763ae46a2a6c172b3f1b60a8ce26f"}},
    .rpc_port = 8332,
    .version = 310000,
    .subversion = "/Satoshi:31.0.0/",
    .addresses = {{"12ZEw5Hcv1hTb6YUQJ69y1V7uhcoDz92PH", P2PKH},
                  {"33FFrcn4Tv1qgGEuXPkkPdr44DuWp3RzPo", P2SH},
                  {"bc1qzyg3zyg3zyg3zyg3zyg3zyg3zyg3zyg3h8ffkz", P2WPKH}},
};

static const struct mainnet_coin bitcoincash = {
    .kind = MAINNET_CASH,
    .name = "bitcoincash",
    .spacing_s = 600,
    .halving_blocks = 210000,
    .maturity_blocks = 100,
    .asert = {.height = 661647,
              .parent_time = 1605447844,
              .half_life_s = 172800,
              .bits = 0x1804dafe},
    .fast_time = MAINNET_FAST_TIME,
    .anchor_height = 969696,
    .anchor = "00e0b5303dd97c98e3696aea537f4fe4babdce0ee3c1b6ada16a7c0000000000000000002e8c4999"
              "ac50a87eb475d655e54639f373b394e7957545fbe7d23c2e777e2be317a2b26a974e021804b0f311",
    .old_blocks = {{0, "000000000019d6689c085ae165831e934ff763ae46a2a6c172b3f1b60a8ce26f"},
                   {478559, "000000000000000000651ef99cb9fcbe0dadde1d424bd9f15ff20136191a5eec"},
                   {556767, "0000000000000000004626ff6e3b936941d341c5932ece4357eeccac44e6d56c"},
                   {661648, "0000000000000000029e471c41818d24b8b74c911071c4ef0b4a0509f9b5a8ce"}},
    .rpc_port = 8332,
    .version = 29000000,
    .subversion = "/Bitcoin Cash Node:29.0.0(EB32.0)/",
    .addresses = {{"bitcoincash:qqg3zyg3zyg3zyg3zyg3zyg3zyg3zyg3zye3kwllue", P2PKH},
                  {"bitcoincash:pqg3zyg3zyg3zyg3zyg3zyg3zyg3zyg3zyw5tpcu8y", P2SH},
                  {"qqg3zyg3zyg3zyg3zyg3zyg3zyg3zyg3zye3kwllue", P2PKH}},
};

static const struct mainnet_coin chipnet = {
    .kind = MAINNET_CASH,
    .is_chipnet = true,
    .name = "chipnet",
    .spacing_s = 600,
    .halving_blocks = 210000,
    .maturity_blocks = 100,
    .asert = {.height = 16844, .parent_time = 1605451779, .half_life_s = 3600, .bits = 0x1d00ffff},
    .fast_time = CHIPNET_FAST_TIME,
    .anchor_height = 329000,
    .anchor = "e00000202a9383e8970c1414ba5bd6547840ebe60fb4d8d4b4c301a1ca34000000000000303b9396"
              "757836e6842e9b46824581a633c7ebb23de0a45362b288b5b30e37d6731fda6a6d97321abd42032d",
    .old_blocks = {{0, "000000001dd410c49a788668ce26751718cc797474d3152a5fc073dd44fd9f7b"}},
    .rpc_port = 48332,
    .version = 29020100,
    .subversion = "/Bitcoin Cash Node:29.2.1(EB2.0)/",
    .addresses = {{"bchtest:qqg3zyg3zyg3zyg3zyg3zyg3zyg3zyg3zyarjfagm9", P2PKH},
                  {"bchtest:pqg3zyg3zyg3zyg3zyg3zyg3zyg3zyg3zy2x0x6tqc", P2SH},
                  {"qqg3zyg3zyg3zyg3zyg3zyg3zyg3zyg3zyarjfagm9", P2PKH}},
};

static const struct mainnet_coin litecoin = {
    .kind = MAINNET_LITECOIN,
    .name = "litecoin",
    .spacing_s = 150,
    .halving_blocks = 840000,
    .maturity_blocks = 100,
    .anchor_height = 3132864,
    .anchor = "14000020069c16322f35fadf71c5a3951fc4c6e2ef3139e6b97d2630e211457b23539c61c52a1638"
              "a6586a3b4ed2094473b1e0916e4c0ee3b96a3f0e81eb708bd03331ad650b416a7c482f198040f9c4",
    .time_before_anchor = 1782647569,
    .old_blocks = {{0, "12a765e31ffd4059bada1e25190f6e98c99d9714d334efa41a195a7e7e04bfe2"}},
    .rpc_port = 9332,
    .version = 210508,
    .subversion = "/LitecoinCore:0.21.5.8/",
    .addresses = {{"LLnCCHbSzfwWquEdaS5TF2Yt7uz5Qb1SZ1", P2PKH},
                  {"M9TQAWC2R2sGUmWodGk6DH6TNvVxiqXnU6", P2SH},
                  {"ltc1qzyg3zyg3zyg3zyg3zyg3zyg3zyg3zyg3nmndwj", P2WPKH}},
};

static const struct mainnet_coin dogecoin = {
    .kind = MAINNET_DOGECOIN,
    .name = "dogecoin",
    .spacing_s = 60,
    .maturity_blocks = 240,
    .anchor_height = 6470000,
    .anchor = "04016200000000000000000000000000000000000000000000000000000000000000000000000000"
              "00000000000000000000000000000000000000000000000000000000803bb16a0000021a00000000",
    .old_blocks = {{0, "1a91e3dace36e2be3bf030a65679fe821aa1d6ef92e7c9902eb318182c355691"}},
    .rpc_port = 22555,
    .version = 1140900,
    .subversion = "/Shibetoshi:1.14.9/",
    .addresses = {{"D6hLULEGDRbk86j58t5iWmeinqM6acA16V", P2PKH},
                  {"9uYkXY8aSzbCAj9rLpWKbmxYfVuM33MqfZ", OTHER_P2SH},
                  {"D6hLULEGDRbk86j58t5iWmeinqM6acA16V", P2PKH}},
};

const struct mainnet_coin *mainnet_coin(enum mainnet_kind kind)
{
    static const struct mainnet_coin *const coins[] = {&bitcoin, &bitcoincash, &litecoin,
                                                       &dogecoin};
    return coins[kind];
}

const struct mainnet_coin *mainnet_chipnet(void)
{
    return &chipnet;
}
