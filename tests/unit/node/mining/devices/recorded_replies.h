// Answers of real devices, reduced to the fields that are read or could be mistaken for them.
//
// [1] github.com/256foundation/asic-rs, fdcd101, asic-rs-firmwares/*/src/test/json; Apache-2.0
// [2] github.com/UpstreamData/pyasic, e2b9d357, tests/miners_tests/backends_tests; Apache-2.0
// [3] github.com/dcbert/miner-sentinel, d381057, data-service/tests/test_parsing.py; MIT,
//     copyright 2026 Davide bert
// [4] Values of firmware 25103101 that the project hashwatch has published (licence unknown)
// [5] Example of the maker: Canaan, "Avalon A10 API manual", 3.3
// [6] Examples of the maker: Braiins, "BOSminer API" (docs.braiins.com/os/plus-en/Development)
#ifndef SHOAL_TESTS_UNIT_NODE_MINING_DEVICES_RECORDED_REPLIES_H
#define SHOAL_TESTS_UNIT_NODE_MINING_DEVICES_RECORDED_REPLIES_H

#define AVALON_STATS(text) "{\"STATS\":[{\"MM ID0\":\"" text "\"}]}"

// [5]
#define AVALON_1066                                                                                \
    AVALON_STATS("Ver[1066-19101244_fe411a8_71edeca] Temp[25] TMax[74] TAvg[66] Vo[336] "          \
                 "PS[0 1217 1279 221 2834 1280] MTmax[74 72 74]")
// [1]
#define AVALON_1246                                                                                \
    AVALON_STATS("Ver[1246-83-21072802_4ec6bb0_211fc46] Temp[30] TMax[77] TAvg[65] Vo[329] "       \
                 "PS[0 1214 1316 242 3189 1320 3504] MTmax[77 77 76]")
// [2]
#define AVALON_15                                                                                  \
    AVALON_STATS("Ver[15-194-24102401_25462b2_9ddf522] Temp[31] TMax[78] TAvg[70] Vo[296] "        \
                 "PS[0 1209 1187 297 3526 1188 3731] WALLPOWER[3731] MTmax[77 78 77]")
// [1], while it sleeps
#define AVALON_Q                                                                                   \
    "{\"STATS\":[{\"MM ID0:Summary\":\"'STATS':{Ver[Q-25052801_14a19a2] ITemp[26] HBITemp[27] "    \
    "HBOTemp[27] TMax[0] TAvg[0] PS[0 1222 4 0 0 2245 146] WORKLEVEL[0] MPO[800]}\"}]}"
// [4]
#define AVALON_NANO_3                                                                              \
    AVALON_STATS("Ver[nano3-25103101_0736b2e] Temp[41] OTemp[36] TMax[92] TAvg[90] Vo[0] "         \
                 "PS[0 0 0 4 2756 126 328] MTmax[92] WORKLEVEL[2] MPO[125]")
// [3]
#define AVALON_NANO_3S                                                                             \
    AVALON_STATS("Ver[Nano3s-25021401_56abae7] ITemp[-273] OTemp[65] TMax[95] TAvg[90] TarT[90] "  \
                 "PS[0 0 27541 4 0 3756 133] MTmax[95] WORKLEVEL[0] MPO[133]")

// [1]
#define WHATSMINER_1                                                                               \
    "{\"SUMMARY\":[{\"Chip Temp Avg\":84.11,\"Chip Temp Max\":92.5,\"Power\":3417,"                \
    "\"Power Current\":261,\"Power Limit\":3500,\"Power_RT\":3427,\"Temperature\":71.5}]}"
#define WHATSMINER_2                                                                               \
    "{\"SUMMARY\":[{\"Chip Temp Avg\":72.5,\"Chip Temp Max\":81.0,\"Env Temp\":28.5,"              \
    "\"Power\":3200,\"Power Limit\":3300}]}"

// [6]
#define BRAIINS_TUNER_STATUS                                                                       \
    "{\"TUNERSTATUS\":[{\"ApproximateChainPowerConsumption\":1344,"                                \
    "\"ApproximateMinerPowerConsumption\":1419,\"PowerLimit\":1420,"                               \
    "\"TunerChainStatus\":[{\"ApproximatePowerConsumptionWatt\":448}]}]}"
#define BRAIINS_TEMPS                                                                              \
    "{\"TEMPS\":[{\"Board\":81.875,\"Chip\":104.625},{\"Board\":85.875,\"Chip\":108.9375},"        \
    "{\"Board\":84.4375,\"Chip\":105.4375}]}"
#define BRAIINS_PAUSE                                                                              \
    "{\"STATUS\":[{\"STATUS\":\"S\",\"Code\":204,\"Msg\":\"Pause\"}],\"PAUSE\":[true]}"
#define BRAIINS_RESUME                                                                             \
    "{\"STATUS\":[{\"STATUS\":\"S\",\"Code\":205,\"Msg\":\"Resume\"}],\"RESUME\":[true]}"

// [1], an S19 Pro
#define ANTMINER_STATS                                                                             \
    "{\"STATS\":[{\"Type\":\"Antminer S19 Pro\"},{\"temp1\":73,\"temp_chip1\":\"78-50-69-70\","    \
    "\"temp_chip2\":\"52-55-70-71\",\"temp_chip4\":\"0-0-0-0\",\"temp_max\":0}]}"
// The same model's answer to an unknown command, in issue 50 of [2].
#define ANTMINER_INVALID                                                                           \
    "{\"STATUS\":[{\"Code\":14,\"Msg\":\"Invalid command\",\"STATUS\":\"E\"}],\"id\":1}"

#endif
