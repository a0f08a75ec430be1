# The share-chain: consensus and its store. No I/O except in store/lmdb*.c.
add_subdirectory(store)

shoal_library(shoal_sharechain
  SOURCES header_chain.c link_check.c links.c mint.c payout.c persist.c pool.c pool_built_in.c
    pool_canonical.c
    block_shares.c retarget.c share.c share_check.c sharechain.c skeleton.c views.c waiting.c
    coin_headers.c header_branch.c header_index.c header_load.c header_memory.c header_store.c
    best.c cheap.c lacking.c load.c locator.c trail.c
  LINKS shoal_base shoal_pow shoal_coin shoal_store)
include(network.cmake)
