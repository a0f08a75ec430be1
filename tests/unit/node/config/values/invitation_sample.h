// An invitation with all four fields, made by another implementation of the format. Its pool is
// "reef" on regtest.
#ifndef SHOAL_TESTS_UNIT_NODE_CONFIG_VALUES_INVITATION_SAMPLE_H
#define SHOAL_TESTS_UNIT_NODE_CONFIG_VALUES_INVITATION_SAMPLE_H

#define SAMPLE                                                                                     \
    "shoal1qz9qxprjv4jkvpq7qqqqqkqzqqq0llmlyqyqqsqq7qqxgqzqruqqpuqrqqqrqqzscvqqqqqqqqqqqrswdv"     \
    "qqqqqqqqqqqqqpqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqq8w37mlt60vfty7k89s"     \
    "lxwa50v9lusx7r3z99zv36n7u25jc7te9d4e2ffhll7leqqgqqqqqqqyc3zyg3zyg3zyg3zyg3zyg3zyg3zyg3zy"     \
    "g3zyg3zyg3zyg3zyg3zytjv4jkvtn90psk6urvv5arsdpsxqpzqqgzqvzq2ps8pqys5zcvp58q7yq3zgf3g9gkzu"     \
    "vpjxsmrsw3u8eqqvqqsl4tgn"
#define SAMPLE_POOL_ID   "ee573633d73af67f2182582a7b7b86126de1ee9aa2fce2b5ac9a97a546bce11a"
#define SAMPLE_KEY       "1111111111111111111111111111111111111111111111111111111111111111"
#define SAMPLE_SEED      "reef.example:8400/" SAMPLE_KEY
#define SAMPLE_SECRET    "0102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f20"
#define SAMPLE_SECRET_AT 320 // a character that is part of the secret

#endif
