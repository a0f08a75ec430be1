# One program, world_test, with all scenes. Each NAME_test.c in scenes/ is the test world_NAME.
# The program world_search draws its stories from seeds.
file(GLOB sources CONFIGURE_DEPENDS *.c io/*.c actors/*.c)
list(FILTER sources EXCLUDE REGEX "/(main|machine_room)[.]c$") # only world_test has these
file(GLOB search_sources CONFIGURE_DEPENDS search/*.c)
file(GLOB_RECURSE scenes CONFIGURE_DEPENDS scenes/*_test.c)
file(GLOB_RECURSE scene_sources CONFIGURE_DEPENDS scenes/*.c)

# The linker takes a file from a library only for a symbol that is still missing. So the files of
# io/ replace those of node/io, and a function that they lack shows as a duplicate symbol.
add_library(world OBJECT ${sources})
target_link_libraries(world PUBLIC cheap_pow shoal_cli devchain_http miner_core mainline_model
  scaffolding PkgConfig::CMOCKA)
target_link_options(world INTERFACE -Wl,--wrap=store_lmdb_open
  -Wl,--wrap=swarm_new -Wl,--wrap=swarm_lend -Wl,--wrap=swarm_hand_over
  -Wl,--wrap=store_reread -Wl,--wrap=sharechain_load_newer
  -Wl,--wrap=pow_algorithm -Wl,--wrap=pow_memory_new
  -Wl,--wrap=header_chain_new -Wl,--wrap=chain_retarget_bits
  -Wl,--wrap=miner_kind_find -Wl,--wrap=miner_kind_find_extended)
add_executable(world_test main.c actors/machine_room.c ${scene_sources})
target_link_libraries(world_test PRIVATE world)
target_link_options(world_test PRIVATE
  -Wl,--wrap=scrypt_1024 -Wl,--wrap=scrypt_1024_many
  -Wl,--wrap=record_get -Wl,--wrap=record_each -Wl,--wrap=sharechain_link_shares
  -Wl,--wrap=store_pending_bytes -Wl,--wrap=sharechain_mint
  -Wl,--wrap=stratum_next_lines -Wl,--wrap=json_patch_write
  -Wl,--wrap=detector_node_look -Wl,--wrap=detector_node_report -Wl,--wrap=miner_book_new)
add_executable(world_search ${search_sources})
target_link_libraries(world_search PRIVATE world)
set_target_properties(world_test world_search
  PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests/unit)
# A scene spends its time in the world and the nodes, so its own code needs no optimisation.
set_source_files_properties(${scenes} PROPERTIES COMPILE_OPTIONS "${TEST_OPTIONS}")

# Each scene also runs with both kinds of channel of Stratum V2, as world_NAME.KIND. These scenes do
# so in the tier of their label, the others only with `ctest -C all`, as in `tests/run --all`.
set(usual_v2_scenes actions options power shares upgrade)
function(add_v2_scene name kind)
  set(test world_${name}.${kind})
  if(name IN_LIST usual_v2_scenes)
    add_test(NAME ${test} COMMAND world_test ${name})
    shoal_label_test(${test} world_test)
  else()
    add_test(NAME ${test} COMMAND world_test ${name} CONFIGURATIONS all)
    set_tests_properties(${test} PROPERTIES LABELS v2)
    shoal_test_needs(${test} world_test)
  endif()
  set_tests_properties(${test} PROPERTIES ENVIRONMENT WORLD_STRATUM=${kind})
endfunction()

list(FILTER scenes EXCLUDE REGEX healthy_week) # takes minutes: a step of `tests/run --all`
foreach(scene IN LISTS scenes)
  get_filename_component(name ${scene} NAME)
  string(REPLACE _test.c "" name ${name})
  add_test(NAME world_${name} COMMAND world_test ${name})
  # Scenes are the longest tests. With a cost, ctest starts them before the short ones.
  set_tests_properties(world_${name} PROPERTIES COST 100)
  shoal_label_test(world_${name} world_test)
  add_v2_scene(${name} standard)
  add_v2_scene(${name} extended)
endforeach()

add_test(NAME world_repeats COMMAND sh -c [[
  run() { WORLD_LOG=1 "$@" world 'two_nodes*' 2>&1 >/dev/null; }
  first=$(run "$@") && test "$first" = "$(run "$@")" &&
    test "$first" != "$(export WORLD_SEED=0; run "$@")"
  ]] sh ${CMAKE_CROSSCOMPILING_EMULATOR} $<TARGET_FILE:world_test>)
shoal_label_test(world_repeats world_test)
shoal_test_data(world_test docs/farms/pausing.md docs/reference/platforms.md docs/site/README.md
  node/packaging/compose.yaml tests/released tests/world/actors/firmware.py)

# After a change of the judge or the draws, put each of these faults into the node. The named test
# world_search_* must then fail.
# - borrower_empty.c: an empty block pays one satoshi too much (17), or keeps its parent's bits
#   (131)
# - jobs.c: pool jobs are solo (30)
# - work/templates.c: a new block makes no job until the next renewal (30)
# - mining/plan.c: a daemon never yields to a lender while it is behind (30) or late (160); one that
#   is behind gives pool jobs (46)
# - mining/plan.c: a node in doubt gives pool jobs (outage)
# - devices/screening.c: screening convicts after one round (devices_11)
# - ledger_recognise.c: the scan skips a block without a share (long_absence, old_backup)
# - books/repair.c: a repair does not renew the ledger (damage, live_damage)
# - ledger_repair.c: a repair reads no block again (read_again)

# The kept seeds, each with the fault that it finds. `tests/run --all` runs 1 to 1000.
set(no_habits 800000000000000000) # cuts the habits of routers
set(by_seed fe0000000000000000) # also rendezvous, delay, clock, majority, retarget and outage
set(seeds
  5   # A failed dogecoind keeps miners from a working fall-back pool.
  30  # Miners stay on the tip of a daemon that gets no blocks.
  154 # A kill makes a borrower doubt a Dogecoin block that its lender had confirmed.
  292 # One refused user name locks all miners out of a fall-back pool.
  299 # A miner stays with a fall-back pool that takes no new logins.
  635 # The end of a Dogecoin loan disconnects the miners of a working litecoind.
)
set(seeds_with_move
  1   # The tax file lacks a solo block from between a backup and its restore.
  16  # A restored node announces payments again.
  117 # A backup on a full disk lacks the newest shares.
)
foreach(seed IN LISTS seeds seeds_with_move)
  set(cuts fee000000000000000) # also the three events of a move
  if(seed IN_LIST seeds_with_move)
    set(cuts ${by_seed})
  endif()
  add_test(NAME world_search_${seed} COMMAND world_search --seed ${seed} --cuts ${cuts})
  set_tests_properties(world_search_${seed} PROPERTIES COST 100)
  shoal_label_test(world_search_${seed} world_search)
endforeach()

# Kept short stories.
set(short_seeds
  57351   # A device finds a Dogecoin block on its last job, which the status no longer shows.
  57374   # An address seems slower than its only worker, which once left without a share.
  17      # An empty block pays too much.
  131     # An empty block keeps the bits of its parent at a retarget.
  160     # Miners stay with a daemon that gets each block late, although a lender has it.
  400027  # A change of pool makes a borrower doubt a Dogecoin block that its lender had confirmed.
  46      # A node finds links on the tip of a daemon that is behind.
  8220106 # A block that is orphaned while its node is in another pool is not listed as lost.
  500050  # The judge expects old_tips to end with a wrong clock, although blocks still come late.
  9420463 # The judge expects a short bar for a stranger that is named while it withholds a block.
  9530178 # The judge expects no alarm for a block that is replaced while its daemon is behind.
  9530196 # The judge counts the lead over a stalled daemon in blocks, across an easier retarget.
)
set(short_cuts fea03ffbec00024620 fe005ebb5c64000008 fe0000d3ee40000068 de00002dc040020268
  fbfffffffe00000000 c02003c5de02080014 f0001bfffe60024628 e0001cb9ee820a0224 d0000000002202022c
  e0207ff37e40024400 a0000eecac3200102d d00000fff082060620)
foreach(seed cuts IN ZIP_LISTS short_seeds short_cuts)
  add_test(NAME world_search_${seed} COMMAND world_search --seed ${seed} --cuts ${cuts})
  shoal_label_test(world_search_${seed} world_search)
endforeach()

# The largest member of a club loses its internet line for 23 minutes.
add_test(NAME world_search_outage COMMAND world_search --seed 30 --cuts affffffffe00000000)
shoal_label_test(world_search_outage world_search)

# A lender that was silent in an outage later spoils a block, and is barred for twice the time.
add_test(NAME world_search_doubled_bar
  COMMAND world_search --seed 10100031 --cuts ${no_habits})
shoal_label_test(world_search_doubled_bar world_search)

# A borrower has met its lender by a punch that counts as inbound, and must call it after its stop.
add_test(NAME world_search_punched_lender
  COMMAND world_search --seed 10100203 --cuts ${no_habits})
shoal_label_test(world_search_punched_lender world_search)

# A node that has never had a peer loses blocks. Its search for peers stays a step of the checklist.
add_test(NAME world_search_lone_loss
  COMMAND world_search --seed 10100144 --cuts ${no_habits})
shoal_label_test(world_search_lone_loss world_search)

# Blocks become fast in this story, and a daemon that expects them earlier finds a solo block.
add_test(NAME world_search_fast
  COMMAND world_search --fast-blocks during --seed 29 --cuts ${by_seed})
set_tests_properties(world_search_fast PROPERTIES COST 100)
shoal_label_test(world_search_fast world_search)

# Kept seeds with real devices.
set(device_seeds
  9  # A device that is refused after its login stays connected without work for ten minutes.
  11 # Rented hashrate gets too short an extranonce. A device is tried anyway.
)
set(device_cuts ${by_seed} fe2000000000000000) # also a change of pool
foreach(seed cuts IN ZIP_LISTS device_seeds device_cuts)
  add_test(NAME world_search_devices_${seed}
    COMMAND world_search --devices real --seed ${seed} --cuts ${cuts})
  set_tests_properties(world_search_devices_${seed} PROPERTIES COST 100)
  shoal_label_test(world_search_devices_${seed} world_search)
endforeach()

# A device that rolls the whole extranonce of a fall-back pool reconnects, and repeats its work.
add_test(NAME world_search_undivided
  COMMAND world_search --devices real --seed 690146 --cuts d2183525bc2000003c)
shoal_label_test(world_search_undivided world_search)

# A short outage covers a split's minute at this pool. The judge must not blame the figures.
add_test(NAME world_search_missed_part
  COMMAND world_search --devices real --seed 500012 --cuts e0b800308020000024)
shoal_label_test(world_search_missed_part world_search)

# A resting node loses its Dogecoin work. That alert must not be blamed for the solo jobs.
add_test(NAME world_search_rest COMMAND world_search --rest --seed 5 --cuts c00000000000000000)
shoal_label_test(world_search_rest world_search)

# A node forgets that it has sent away a device, which then stays off. The cuts also remove two
# changes of pool, after which the judge would not expect a report.
add_test(NAME world_search_failing
  COMMAND world_search --devices failing --seed 8 --cuts fe2000000400000000)
set_tests_properties(world_search_failing PROPERTIES COST 100)
shoal_label_test(world_search_failing world_search)

# Kept stories in which a store lacks payments that the node's daemon has.
function(add_store_story name store seed cuts)
  add_test(NAME world_search_${name}
    COMMAND world_search --store ${store} --seed ${seed} --cuts ${cuts})
  shoal_label_test(world_search_${name} world_search)
endfunction()
# A block that mostly pays a visitor stays a gap after an absence beyond pruning, or such a restore.
add_store_story(long_absence outdated 3 ffe7fffffe00000018)
add_store_story(old_backup outdated 1 ffe7fffffe00000018)
# A repair loses payments without a gap, at a start or while the node runs.
add_store_story(damage damaged 71 ffe1fffffe00000018)
add_store_story(live_damage damaged 46 e0081f7afe6002460c)
# Neither the records of blocks nor the shares have the lost payments.
add_store_story(read_again outdated 16 c8200003fe62064200)
# A running node loses the id of its pool, and then changes the pool.
add_store_story(lost_pool_id damaged 1048 c30c0feefe20000024)
# The judge expects a node without a line to see the Dogecoin heights in its peers' shares.
add_store_story(missed_shares damaged 10100262 ${no_habits})
# An outdated node gives no jobs while the daemon of its only peer is on a fork.
add_store_story(peer_on_fork outdated 600009 80a000777e66020600)
