# The share-chain: consensus and its store. No I/O except in store/lmdb*.c.
add_subdirectory(store)

file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.c)
list(FILTER sources EXCLUDE REGEX /sharechain/store/)
shoal_library(shoal_sharechain SOURCES ${sources} LINKS shoal_base shoal_pow shoal_coin shoal_store)
