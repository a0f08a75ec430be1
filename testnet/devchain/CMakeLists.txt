# The daemon without its sockets is a library for unit tests.
shoal_library(devchain_core
  SOURCES auxpow.c block.c cash.c chain.c coins.c daemon.c fault.c generator.c genesis.c
    mempool.c open_script.c rpc.c rpc_call.c rpc_chain.c rpc_control.c rpc_mining.c rpc_pool.c
    rpc_tx.c settings.c store.c template.c tx_view.c verdict.c
  LINKS miner_scan testnet_common)

# The world tests run this server, too.
shoal_library(devchain_http SOURCES http.c LINKS devchain_core shoal_io)

shoal_program(devchain SOURCES main.c LINKS devchain_http)
