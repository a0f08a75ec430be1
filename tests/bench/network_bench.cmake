# Run the programs of the same build.
set(network_bench_parts network_bench_nodes.c node_bench_process.c supervise.c)
shoal_bench(network_bench
  SOURCES network_bench.c network_bench_share.c network_bench_watch.c node_bench_echo.c
    node_bench_load.c ${network_bench_parts}
  LINKS shoal_io miner_core)
add_dependencies(network_bench shoal devchain bad_peer)

shoal_program(dated_coin SOURCES dated_coin.c LINKS devchain_core)
shoal_bench(grow_pool
  SOURCES grow_pool.c grown_pool.c node_bench_process.c
  LINKS share_maker shoal_books testnet_common)
add_dependencies(grow_pool dated_coin)

add_library(life_probe MODULE life_probe.c)
set_target_properties(life_probe PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
foreach(name life_bench network_bench_sync tax_bench)
  shoal_bench(${name}
    SOURCES ${name}.c grown_pool.c life_busy.c life_nodes.c ${network_bench_parts}
    LINKS share_maker shoal_books testnet_common)
  add_dependencies(${name} shoal devchain miner dated_coin life_probe)
endforeach()
target_sources(life_bench PRIVATE filled_ledger.c life_years.c)
target_sources(tax_bench PRIVATE filled_ledger.c job_watch.c)
