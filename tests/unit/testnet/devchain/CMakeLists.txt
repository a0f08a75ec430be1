shoal_library(devchain_fixture SOURCES aux_maker.c block_maker.c rpc_fixture.c
  LINKS devchain_core PkgConfig::CMOCKA)
foreach(part auxpow block cash cash_fast chain daemon generator mempool refusal rpc rpc_aux
    rpc_mining settings store template tx_view)
  shoal_test(devchain_${part}_test SOURCES ${part}_test.c LINKS devchain_fixture)
endforeach()
