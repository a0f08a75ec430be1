set(sources scan.c)
if(CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|amd64|AMD64)$")
  list(APPEND sources scan_avx2.c scan_avx512.c scan_sha_ni.c)
  # The miners of tests spend their time in scan_vector.h, which sanitizers make four times slower.
  # No address in it depends on the input, and node/coin/pow runs the same rounds with sanitizers.
  set(vector_options -O3 -funroll-loops -fno-sanitize=all)
  set_source_files_properties(scan_avx2.c PROPERTIES COMPILE_OPTIONS "${vector_options};-mavx2")
  set_source_files_properties(scan_avx512.c
    PROPERTIES COMPILE_OPTIONS "${vector_options};-mavx512vl;-mprefer-vector-width=256")
  set_source_files_properties(scan_sha_ni.c
    PROPERTIES COMPILE_OPTIONS "${KERNEL_OPTIONS};-msha;-msse4.1")
endif()

# devchain finds its blocks with this library, too.
shoal_library(miner_scan SOURCES ${sources} LINKS shoal_coin)

# The miner without sockets and threads is a library for unit tests.
shoal_library(miner_core
  SOURCES channel.c client.c job.c limiter.c pools.c settings.c stats.c v1.c v1_receive.c v2.c
    v2_receive.c
  LINKS miner_scan testnet_common shoal_stratum)

shoal_program(miner SOURCES main.c network.c workers.c LINKS miner_core Threads::Threads)
