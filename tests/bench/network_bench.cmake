# Benches with several nodes, or with a pool of years.
shoal_library(bench_pool
  SOURCES filled_ledger.c grown_pool.c life_busy.c life_nodes.c network_bench_nodes.c
  LINKS node_load share_maker shoal_books testnet_common)

shoal_bench(network_bench
  SOURCES network_bench.c network_bench_share.c network_bench_watch.c LINKS bench_pool)
add_dependencies(network_bench shoal devchain bad_peer)

shoal_program(dated_coin SOURCES dated_coin.c LINKS devchain_core)
shoal_bench(grow_pool SOURCES grow_pool.c LINKS bench_pool)
add_dependencies(grow_pool dated_coin)

add_library(life_probe MODULE life_probe.c)
set_target_properties(life_probe PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
foreach(name life_bench network_bench_sync start_bench tax_bench)
  shoal_bench(${name} SOURCES ${name}.c LINKS bench_pool)
  add_dependencies(${name} shoal devchain miner dated_coin life_probe)
endforeach()
target_sources(life_bench PRIVATE life_years.c)
target_sources(tax_bench PRIVATE job_watch.c)
