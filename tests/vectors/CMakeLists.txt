# build/tests/vectors PATH...: runs the protocol's test vectors.
shoal_program(vectors
  SOURCES main.c run.c vectors.c address_case.c chain_case.c coin_case.c coinbase_case.c
    compact_case.c grain_case.c headers_case.c payout_case.c pool_case.c retarget_case.c
    share_case.c skeleton_case.c
  LINKS shoal_config shoal_sharechain)
