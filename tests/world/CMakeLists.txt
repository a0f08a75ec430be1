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
  -Wl,--wrap=header_chain_new -Wl,--wrap=chain_retarget_bits -Wl,--wrap=retarget_asert_bits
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
target_link_options(world_search PRIVATE -Wl,--wrap=stratum_new -Wl,--wrap=backend_new
  -Wl,--wrap=chain_behind_judge -Wl,--wrap=chain_has_cheap_blocks)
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

# These take minutes: each is a step of `tests/run --all`
list(FILTER scenes EXCLUDE REGEX "healthy_week|fee_month")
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
shoal_test_data(world_test docs/farms/pausing.md docs/reference/configuration.md
  node/packaging/compose.yaml tests/released tests/world/actors/firmware.py)

# The kept stories of the search; `tests/run --all` also runs the seeds 1 to 1000. Each comment has
# a fault, and the change that brings it back. After a change of the judge or the draws, make each
# of these changes: its story must then fail. If the story passes, replace or delete it.
function(add_story name seed cuts)
  add_test(NAME world_search_${name} COMMAND world_search ${ARGN} --seed ${seed} --cuts ${cuts})
  shoal_label_test(world_search_${name} world_search)
endfunction()
set(no_habits e800000000000000000) # cuts the habits of routers, a sync, a slow disk and a crawl
set(by_seed efe0000000000000000) # also rendezvous, delay, clock, majority, retarget and outage
set(no_move efee000000000000000) # also the three events of a move

# Faults in the choice of work, in node/mining.

# A failed dogecoind keeps miners from a working fall-back pool.
#   plan.c: choose_for_both_coins gives SUPPLY_NONE instead of leave()
add_story(5 5 ${no_move})
# A daemon that gets no blocks never yields to a lender.
#   plan.c: choose_source ignores PEERS_OFFER_AHEAD unless the daemon has late blocks
# Pool jobs are solo.
#   jobs.c: jobs_commitment always calls solo_commitment
# A new block makes no job until the next renewal.
#   templates.c: follow_coin does not call work_want for is_new_block
add_story(30 30 ${no_move})
# A node without its internet line mints links.
#   line_doubt.c: line_doubt_follow never enters LINE_IN_DOUBT
add_story(no_line 41 0)
# Miners stay with a daemon that gets each block late, although a lender has it.
#   plan.c: choose_source ignores PEERS_OFFER_AHEAD if the daemon has late blocks
add_story(late 4 6fbfffffffe00000000)
# Devices stay on the tip of a daemon that has stalled.
#   plan.c: find_stop without REASON_BEHIND
# An outdated daemon gives jobs for the pool.
#   plan.c: is_forked ignores is_outdated
add_story(main_rules 4 20000300000000000000 --main-rules)
# A node whose peers get none of its links goes on minting.
#   plan.c: find_solo_reason without REASON_APART
add_story(narrow_line 15300002 0 --narrow-line)
# A node without peers goes on minting on the tip of a daemon that has paused.
#   plan.c: find_solo_reason without REASON_STILL
add_story(pause 15301027 2fffeffffffe00000000 --main-rules)
# A daemon that hangs is taken as a witness that a peer's block was not delivered.
#   ledger_losses.c: observe_wait ignores is_daemon_slow
add_story(hung_witness 15310078 c010000ff466024060 --narrow-line)
# A second address mines for the owner's account at a fall-back pool.
#   pool_list.c: pool_list_bars returns false
add_story(fixed_user 15302001 0 --doubtful-pools)
# A Dogecoin Core on a weak fork counts as healthy.
#   chain_behind.c: is_crawling is false
add_story(crawl 14002048 0)
# A Knots that has left Bitcoin gives jobs.
#   daemon/version.c: has_left_bitcoin returns false
add_story(knots 13910018 0 --main-rules)
# A miner that has mined with doge=none is refused with the password x, or loses Dogecoin unseen.
#   miners/reports.c: has_mined_without_aux returns false
#   finders/miners.c: find_no_aux_address finds nothing
# A fall-back login lacks doge= although the node has jobs with Dogecoin, or without an alert.
#   pool_connection.c: reduce_options ignores has_aux_jobs
#   pool_logins.c: pool_logins_set_rivals does not call restore_aux_address
#   finders/upstream.c: find_missing_aux finds nothing
add_story(dogecoin_logins 13910030 28000000000000000000 --main-rules)
# A node finds links on the tip of a daemon that is behind.
#   plan.c: find_solo_reason without REASON_BEHIND
add_story(46 46 6f0001bfffe60024628)
# The largest member of a club finds links while its internet line is down.
#   plan.c: find_solo_reason without REASON_IN_DOUBT
add_story(outage 30 6affffffffe00000000)
# The end of a Dogecoin loan disconnects the miners of a working litecoind.
#   plan.c: choose_for_both_coins ignores has_had_aux_daemon
add_story(635 635 ${no_move})
# One refused user name locks all miners out of a fall-back pool.
#   upstream/feeds.c: is_any_pool_alive without is_refusing
add_story(292 292 ${no_move})
# A miner stays with a fall-back pool that takes no new logins.
#   pool_logins.c: pool_for ignores `avoided`
add_story(299 299 ${no_move})
# An outdated node mints nothing while its peer has a chain that was far ahead at an earlier level.
#   dht/sync/lead.c: sync_lead_compare_proof never clears is_proven
add_story(old_lead 11910031 6f0e0035fee62020400 --store outdated)
# An empty block pays too much.
#   borrower_empty.c: borrower_empty_template adds a satoshi to coinbase_value
add_story(17 17 6fe0000d3ee40000068)
# An empty block keeps the bits of its parent at a retarget, so that miners get no job.
#   borrower_empty.c: borrower_empty_template sets the bits of `prev`
add_story(131 131 6de00002dc040020268)

# Faults in the credit, during a story without events.

# A node drops every tenth grain of its own miners.
#   own_shares.c: own_share_found skips add_to_chain for these
# The links of all nodes leave out the same tenth of the grains.
#   link_check.c: loose_choose skips a tenth of the ids
add_story(grains 2 1efffffffffe00000000 --devices real)

# Faults in the credit, with a wrong clock.

# A club holds the links of a member with a fast clock, and drops them when that member leaves.
#   swarm.c: swarm_clock_lead_s is always 0
add_story(held_links 700065 2a080fffffee2000a61)

# Faults with real devices, in stratum. Cuts that begin with 1e leave out the firmware that
# changes pools, and the pool that takes no shares; with 1f also the grains.

# Rented hashrate gets too short an extranonce.
#   extranonce.c: rolled_min ignores extranonce2_min
# A short silence counts as proof of a coinbase limit.
#   screening.c: pass_control gives its verdict after the first round
add_story(devices_11 11 1ffe2000000000000000 --devices real)
# A device that rolls the whole extranonce of a fall-back pool reconnects, and repeats its work.
#   assign.c: no call of job_time_note
add_story(undivided 690146 1fd2183525bc2000003c --devices real)

# Faults in the records and reports.

# A kill makes a borrower doubt a Dogecoin block that its lender had confirmed.
#   ledger_store.c: ledger_store_loss without store_flush
add_story(154 154 ${no_move})
# A change of pool causes the same doubt.
#   ledger_losses.c: is_doubted ignores is_carried
add_story(400027 400027 ec02003c5de02080014)
# A block that is orphaned while its node is in another pool is not listed as lost.
#   ledger_losses.c: place_of without lacks_verdict
add_story(8220106 8220106 6e0001cb9ee820a0224)
# The tax file lacks a solo block from between a backup and its restore.
#   ledger_recognise.c: no call of add_solo
add_story(1 1 ${by_seed})
# The tax file lacks a block whose share the peers have pruned, after an absence or a restore.
#   ledger_recognise.c: ledger_recognise adopts only blocks that the ledger already has
add_story(long_absence 3 effe7fffffe00000018 --store outdated)
add_story(old_backup 1 6ffe7fffffe00000018 --store outdated)
# A repair loses payments without a gap.
#   books/repair.c: no call of ledger_renew
add_story(damage 71 6ffe1fffffe00000018 --store damaged)
# A repair reads no block again, although only the daemon has the lost payments.
#   ledger_repair.c: renew_book without ledger_add_gap
add_story(read_again 16 6c8200003fe62064200 --store outdated)
# The tax file has a stranger's Dogecoin, or leaves it out without a note.
#   books.c: note_share calls pair_book_add_foreign instead of pair_book_add_own
#   pair_book_read.c: pair_book_each_left_out does not call list_foreign
add_story(stranger 15400031 1ffffffffffe00000000 --main-rules)
# A backup on a full disk lacks the newest shares.
#   store/lmdb.c: lmdb_copy passes nullptr for `first`
add_story(117 117 ${by_seed})
# A restored node announces payments again.
#   paid_marks.c: paid_marks_note_restore does nothing, and so does keep_news of backup/records.c
add_story(16 16 ${by_seed})
# So does a node whose repair has lost the marks of its payments.
#   notify.c: no call of note_lost_marks
add_story(lost_marks 11910130 6c8e80000f042040008 --store outdated)
# A node forgets that it has sent away a device, which then stays off. The cuts remove two changes
# of pool, after which the judge would not expect a report.
#   miner_book_store.c: a loaded worker loses is_sent_away
add_story(failing 8 6fe2000000400000000 --devices failing)
# An address seems slower than its only worker, which once left without a share.
#   miner_book_workers.c: no call of restart_unused_rates
add_story(57374 57374 6fe005ebb5c64000008)
# A live upgrade raises an alarm in a first sync of Dogecoin Core, which is silent for a while.
#   stall.c: stall_judge ignores is_in_first_sync
add_story(silent_sync 13900050 86a07fff7e66020660)
# A resting node blames its lost Dogecoin work for its solo jobs.
#   problems/alerts.c: find_cause without the case of PROBLEM_SOLO
add_story(rest 5 6c00000000000000000 --rest)

# A change of pool just after a find makes an accepted block count as lost.
#   ledger_losses.c: has_failed_delivery ignores is_carried
add_story(carried_find 11313047 c2003ffffc42044000 --fast-blocks dropped)
# A Dogecoin Core on a weak fork makes the good block of a peer count as undelivered.
#   ledger_losses.c: no call of doubt_witness
add_story(crawl_witness 12415033 d8b801ba6666064629 --devices failing)

# Faults of the judge, in search/. The node is right in these stories.

# The judge misses a Dogecoin block on a device's last job, which the status no longer shows.
#   hashing.c: no call of describe_from_log
add_story(193411 193411 efffffffbea00004239)
# It expects the coin's subsidy in the solo block of a daemon that makes blocks fast too early.
#   hashing.c: has_other_rules is always false
add_story(fast 29 ${by_seed} --fast-blocks during)
# It expects old_tips to end with a wrong clock, although blocks still come late.
#   sources.c: may_get_old_blocks is always false
add_story(500050 500050 6d0000000002202022c)
# It counts the lead over a stalled daemon in blocks, across an easier retarget.
#   sources.c: is_above ignores is_retarget_easier
add_story(9530196 9530196 6d00000fff082060620)
# It expects a node without a line to see the Dogecoin heights in its peers' shares.
#   sources.c: was_missed is always false
add_story(missed_shares 10100262 ${no_habits} --store damaged)
# It expects an outdated node to sync while the daemon of its only peer is on a fork.
#   sources.c: may_pool ignores has_only_forks
add_story(peer_on_fork 600009 680a000777e66020600 --store outdated)
# It expects no alarm for a block that is replaced while its daemon is behind.
#   rule_problems.c: is_lost_by_fault without stage_find_stall
add_story(9530178 9530178 ea0000eecac3200102d)
# It takes a lost block for the end of the checklist of a node that has never had a peer.
#   rule_problems.c: check_site uses is_alerted instead of has_alert_about_node
add_story(lone_loss 10100144 ${no_habits})
# It expects a payment within a gap, although its block is dated before its parent.
#   rule_tax.c: is_in_gap ignores the parent
add_story(early_block 11910134 6806000ff7e66004000 --fast-blocks during)
# It expects the refusal of a device that the shorter coinbase of an empty block still suits.
#   sources.c: may_be_empty is always false
add_story(short_coinbase 11910079 1f821c0007c52a080124 --devices real)
# It blames the figures if a short outage covers a split's minute at this pool.
#   rule_figures.c: end_turn ignores has_missed_part
add_story(missed_part 500012 1fe0b800308020000024 --devices real)
# It expects a notification while live upgrades begin its wait again.
#   rule_problems.c: is_settled is always true
add_story(two_upgrades 700012 94e002dfeeee020441)
# It expects a payment within a gap, although a slow clock has dated two blocks before that gap.
#   rule_tax.c: is_in_gap looks only at the parent
add_story(early_blocks 10276040 e0806535e822000004 --store outdated)
# It measures an address by a hashrate that lacks the work between a backup and its restore.
#   rule_figures.c: lacks_yardstick without lacks_work
add_story(restored_rate 10276039 a0f0006ece60040628 --store outdated)
# It takes the last solo job of a node that has lost its work for a control.
#   sources.c: update_work keeps may_be_alone if the status has no job
add_story(last_solo_job 11310052 179812007dfa82020004 --devices real)
# It blames the node for the headers that an unknown ASIC repeats for lack of a difficulty floor.
#   floors.c: __wrap_stratum_new leaves bits_rule as it is
add_story(unknown_asic 11310000 19dabe0007fe62004620 --devices real)
# It misses the jobs for the pool that a restored node has for some seconds.
#   sources.c: is_starting is always false
add_story(brief_jobs 13902042 1980f002e3dc62020008 --devices real)
# After a live upgrade, a silent daemon in its first sync hides that miners get no work.
#   finders/work.c: find_pause waits for has_begun without a limit
add_story(silent_first_sync 14000064 f200000fde20000260)
# A Dogecoin daemon on a weak fork hides a payment from the tax file, outside its gap.
#   ledger_scan.c: first_lacking_s returns 0
add_story(crawl_gap 14050055 2a0801afffe40064060)
# It expects fees at once from chips that lag behind their jobs.
#   rule_waste.c: is_owed_fees ignores job_lag_s
add_story(lagging_chips 15 1aa18002a7e2002002c --devices real)
# It expects an alarm for a sync that begins before the node's first template.
#   rule_problems.c: find_trouble always uses find_first_sync
add_story(early_sync 900054 80000001ff3212132c)
# It misses the peer that a node has for a second, between its start and an outage.
#   doubt.c: doubt_update uses may_have_peer
add_story(brief_peer 900080 9001ffffde64000661)
# It expects a doubt to outlast such a peer.
#   doubt.c: update_due ignores may_have_met_peer
add_story(brief_return 900010 13a01b00fffc64060620 --devices real)
# It expects the figures of a split while old tips send all miners to the fall-back pool.
#   rule_figures.c: is_split ignores may_prefer_pool
add_story(split_old_tips 900006 1a0fc87bffe66000020 --devices real)
# It expects a Dogecoin payment in a file whose note refers to that of the Dogecoin address.
#   rule_tax.c: refers_to_row is always false
# A club whose links are faster than its line counts as apart.
#   same_chain.c: network_same_chain_receive does nothing
add_story(unpaired 12412048 8a4a809fefe40024600 --store outdated)
# It expects the failure of a daemon that the pool's blocks have brought back to the true chain.
#   trial.c: no call of events_end_early
add_story(back_in_rules 12413024 d4adf5fbfea00a0024 --store damaged)
# It allows no doubt if the last peer leaves a second after another node's start.
#   doubt.c: doubt_update uses has_peer instead of has_old_peer
add_story(new_peer 12418028 84a07ffb5e42060a60 --fast-blocks dropped)
# It reads the metrics in the 20 ms between two lenders, and the status before and after these.
#   rule_verdict.c: read_metrics returns its first answer
add_story(between_lenders 12419003 480a00ffff286064641 --fast-blocks before)
# It expects a node to see the Dogecoin heights in the shares of a chain that it cannot follow.
#   hashing.c: find_sites_apart returns 0
add_story(other_chain 14053001 0 --store outdated)

foreach(name 1 5 16 30 117 154 292 299 635 devices_11 failing fast)
  set_tests_properties(world_search_${name} PROPERTIES COST 100)
endforeach()
