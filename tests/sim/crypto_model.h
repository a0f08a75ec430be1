// Replaces libsodium's slow functions, by the linker's --wrap, so that ten thousand nodes run on
// one core. Keys, shared secrets, signatures and tags become fast hashes of the same size, which
// fail in the same cases as the real ones. They are not secure. Hash functions are not replaced.
// --crypto real uses the real functions; only then are they tested.
#ifndef SHOAL_TESTS_SIM_CRYPTO_MODEL_H
#define SHOAL_TESTS_SIM_CRYPTO_MODEL_H

// Returns the previous setting.
bool crypto_model_use(bool is_used);

#endif
