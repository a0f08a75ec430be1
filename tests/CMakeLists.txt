# Programs that tests run; those in bin/ are for users.
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
# mold links the hundreds of test programs several times faster than GNU ld. The build keeps all
# cores busy, so more threads would only wait for each other.
include(CheckLinkerFlag)
check_linker_flag(C -fuse-ld=mold HAS_MOLD)
if(HAS_MOLD)
  add_link_options(-fuse-ld=mold -Wl,--no-threads)
endif()
# The build id is a hash of the whole program, and takes a quarter of the time of linking.
add_link_options(-Wl,--build-id=none)

# The default run has each unit and world test once. These need the most time under the sanitizers,
# so it takes them from the optimised build. Tests of foreign input do not belong here.
set(SLOW_TESTS dht_test dht_mend_test dht_network_mend_test dht_gossip_mesh_test dht_sync_test
  miner_v2_test stratum_memory_test stratum_share_test sharechain_base_test sharechain_beside_test
  sharechain_prune_test sharechain_repair_test sharechain_replace_test sharechain_restart_test
  standings_test standings_bounds_test store_chore_test store_copy_test store_fault_test
  world_guests_logins world_ledger world_lending_bad_lender world_lending_window world_two_coins)

# Tests compile in a third of the time; the code under test stays optimised.
# Without optimisation gcc knows no ranges of values, and warns of truncations that cannot occur.
set(TEST_OPTIONS -O0 $<$<C_COMPILER_ID:GNU>:-Wno-format-truncation>)

shoal_library(scaffolding SOURCES support/test_folder.c support/test_log.c LINKS shoal_base)
shoal_library(share_maker SOURCES support/share_maker.c LINKS shoal_sharechain)
shoal_library(mainline_model SOURCES support/mainline_model.c LINKS shoal_mainline)
shoal_library(flights SOURCES support/flights.c LINKS shoal_transport)
shoal_library(dht_toynet SOURCES support/dht_toynet.c LINKS flights shoal_kademlia)
shoal_library(network_toynet SOURCES support/network_attacker.c support/network_look.c
  support/network_toynet.c support/plain_chain.c support/toy_loans.c LINKS flights shoal_dht)
pkg_check_modules(CMOCKA IMPORTED_TARGET cmocka)
if(CMOCKA_FOUND)
  add_subdirectory(unit EXCLUDE_FROM_ALL)
  add_subdirectory(world EXCLUDE_FROM_ALL)
else()
  message(STATUS "cmocka not found: no unit tests (node/packaging/install-packages test)")
endif()
# These programs have the names of their folders, so the folders in the build are called otherwise.
add_subdirectory(vectors vectors-build)
add_subdirectory(sim sim-build)
add_subdirectory(chain_data chain_data-build)
add_subdirectory(e2e)
add_subdirectory(bench)
add_subdirectory(wire)
add_subdirectory(fuzz)
