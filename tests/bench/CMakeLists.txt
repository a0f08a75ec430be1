# Programs that measure; tests/bench/run puts what they print into one table.
add_library(bench_support STATIC bench.c)
add_custom_target(benches)

function(shoal_bench name)
  shoal_program(${name} ${ARGN})
  target_link_libraries(${name} PRIVATE bench_support scaffolding)
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests/bench)
  add_dependencies(benches ${name})
endfunction()

# Starts the programs of the same build, and loads them.
shoal_library(node_load
  SOURCES flooder.c node_bench_echo.c node_bench_load.c node_bench_process.c node_bench_scene.c
    node_bench_work.c submit_wait.c supervise.c web_bench_load.c
  LINKS bench_support scaffolding shoal_io shoal_web miner_core)

shoal_bench(pow_bench SOURCES pow_bench.c LINKS shoal_pow PkgConfig::CRYPTO PkgConfig::SODIUM)
shoal_bench(books_bench SOURCES books_bench.c LINKS node_load shoal_books share_maker)
shoal_bench(header_bench SOURCES header_bench.c LINKS node_load share_maker)
shoal_bench(report_bench
  SOURCES report_bench.c report_bench_farm.c ${CMAKE_SOURCE_DIR}/tests/support/idle_node.c
  LINKS shoal_node share_maker)
shoal_bench(breakdown_bench SOURCES breakdown_bench.c ${CMAKE_SOURCE_DIR}/tests/support/idle_node.c
  LINKS shoal_node share_maker)
shoal_bench(stratum_bench
  SOURCES stratum_bench.c stratum_bench_v2.c ${CMAKE_SOURCE_DIR}/tests/support/deaf_stratum.c
  LINKS shoal_stratum PkgConfig::CRYPTO)
shoal_bench(handshakes_bench SOURCES handshakes_bench.c LINKS shoal_node)
shoal_bench(node_bench
  SOURCES node_bench.c node_bench_bitcoind.c node_bench_rivals.c node_bench_rounds.c
    node_bench_servers.c node_bench_submits.c node_bench_tap.c
  LINKS node_load Threads::Threads)
add_dependencies(node_bench shoal devchain)
shoal_bench(flood_bench SOURCES flood_bench.c LINKS node_load)
add_dependencies(flood_bench shoal devchain)
shoal_bench(web_bench SOURCES web_bench.c LINKS node_load)
add_dependencies(web_bench shoal devchain)
shoal_bench(unread_bench SOURCES unread_bench.c LINKS node_load)
add_dependencies(unread_bench shoal devchain bad_peer unread_clients)
shoal_bench(upgrade_bench SOURCES upgrade_bench.c LINKS node_load)
add_dependencies(upgrade_bench shoal devchain)
shoal_bench(v2_node_bench SOURCES v2_node_bench.c LINKS node_load)
add_dependencies(v2_node_bench shoal devchain miner)
shoal_bench(site_bench SOURCES site_bench.c site_load.c site_watchers.c LINKS node_load)
add_dependencies(site_bench shoal devchain)

# Benches with a pool of years.
shoal_library(bench_pool
  SOURCES filled_ledger.c grown_pool.c life_nodes.c node_set.c
  LINKS node_load share_maker shoal_books testnet_common)

shoal_program(dated_coin SOURCES dated_coin.c LINKS devchain_core)
shoal_bench(grow_pool SOURCES grow_pool.c LINKS bench_pool)
add_dependencies(grow_pool dated_coin)

add_library(life_probe MODULE life_probe.c)
set_target_properties(life_probe PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
foreach(name life_bench start_bench tax_bench)
  shoal_bench(${name} SOURCES ${name}.c LINKS bench_pool)
  add_dependencies(${name} shoal devchain miner dated_coin life_probe)
endforeach()
target_sources(life_bench PRIVATE life_years.c)
target_sources(tax_bench PRIVATE job_watch.c)

# For width.mjs, with grow_pool and life_probe.
add_dependencies(benches add_payments)
