# A test bench for the engine, with a miner that shares no code with it.
shoal_library(stratum_rig SOURCES rig.c rig_feed.c rig_miner.c rig_v2.c
  LINKS shoal_stratum PkgConfig::SODIUM PkgConfig::CMOCKA)

shoal_test_tree(stratum . stratum_rig)

target_link_options(stratum_difficulty_floor_test PRIVATE -Wl,--wrap=sha256d_80)
target_sources(stratum_memory_test PRIVATE ${CMAKE_SOURCE_DIR}/tests/support/heap.c)
target_link_options(stratum_memory_test PRIVATE ${HEAP_LINK_OPTIONS})
target_sources(stratum_login_options_test PRIVATE ${CMAKE_SOURCE_DIR}/tests/sim/random.c)
target_link_options(stratum_shares_share_test PRIVATE -Wl,--wrap=sent_jobs_print)
target_link_options(stratum_site_test PRIVATE -Wl,--wrap=vardiff_estimate,--wrap=qsort)
target_compile_options(stratum_difficulty_vardiff_test
  PRIVATE -O2) # its model miners take most of the time
target_sources(stratum_devices_screening_test PRIVATE devices/farm.c
  ${CMAKE_SOURCE_DIR}/tests/sim/random.c
  ${CMAKE_SOURCE_DIR}/tests/support/deaf_stratum.c)
target_link_options(stratum_devices_screening_test PRIVATE -Wl,--wrap=job_header,--wrap=sha256d_80)
