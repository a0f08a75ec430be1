// Samples of most Stratum V2 messages, header and payload, as the reference implementation decodes
// them (stratum 26802203). They cover the steps from opening a channel to submitting a share.
#ifndef SHOAL_TESTS_UNIT_STRATUM_V2_MESSAGES_H
#define SHOAL_TESTS_UNIT_STRATUM_V2_MESSAGES_H

static const struct known_message {
    const char *header;
    const char *payload;
} known_messages[] = {
    // SetupConnection
    {"000000250000", "000200020001000000093132372e302e302e31080d0662697461786506424d313337300000"},
    // SetupConnection.Success
    {"000001060000", "020000000000"},
    // OpenStandardMiningChannel
    {"000010380000",
     "010000000f62633171616464726573732e617865a5d46853ffffffffffffffffffffffffffffffffffffffff"
     "ffffffffffffffffffffffff"},
    // OpenStandardMiningChannel.Success
    {"000011380000",
     "0100000007000000ffffffffffffffffffffffffffffffffffffffffffffffffffffffffff0f00000b000000"
     "2a0000000000000001000080"},
    // NewMiningJob, future
    {"0080152d0000",
     "0700000001000000000000002077f7c44b22d44c41c5db690eca748d8aa019131504ace679cafc197d184a19"
     "6e"},
    // SetNewPrevHash
    {"008020300000",
     "0700000001000000555555555555555555555555555555555555555555555555555555555555555500d2496b"
     "ffff001d"},
    // SubmitSharesStandard
    {"00801a180000", "0700000000000000010000008213040000d2496b00000020"},
    // SubmitShares.Success
    {"00801c140000", "0700000000000000010000000100000000000000"},
    // SubmitShares.Error
    {"00801d140000", "07000000010000000b7374616c652d7368617265"},
    // SetTarget
    {"008021240000", "07000000ffffffffffffffffffffffffffffffffffffffffffffffffffffffffff0f0000"},
    // NewMiningJob, at once
    {"008015310000",
     "0700000002000000011ed2496b0000002077f7c44b22d44c41c5db690eca748d8aa019131504ace679cafc19"
     "7d184a196e"},
    // OpenExtendedMiningChannel
    {"0000133a0000",
     "020000000f62633171616464726573732e617865a5d46853ffffffffffffffffffffffffffffffffffffffff"
     "ffffffffffffffffffffffff0200"},
    // OpenExtendedMiningChannel.Success
    {"000014330000",
     "0200000008000000ffffffffffffffffffffffffffffffffffffffffffffffffffffffffff0f000007000400"
     "00002a01000080"},
    // NewExtendedMiningJob, future
    {"00801fee0000",
     "0800000003000000000000002001014444444444444444444444444444444444444444444444444444444444"
     "444444b60002000000010000000000000000000000000000000000000000000000000000000000000000ffff"
     "ffff0a0340420f0573686f616cfeffffff03205fa01200000000160014111111111111111111111111111111"
     "11111111110000000000000000266a24aa21a9ed222222222222222222222222222222222222222222222222"
     "22222222222222220000000000000000326a3053484c31333333333333333333333333333333333333333333"
     "33333333333333333333330500003f420f00"},
    // SubmitSharesExtended
    {"00801b200000", "0800000000000000030000008213040000d2496b000000200700000000000000"},
};

#endif
