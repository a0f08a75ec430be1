# Each unit and world test has one of five labels. It decides in which tier of tests/run the test
# first runs with each build:
#
#   label        optimised   with sanitizers
#   short        default     --full
#   medium       --full      --full
#   long         --all       --full
#   long_world   --full      --release
#   slow         --full      --all         MATRICES in steps.py moves some to --release
#
# A test is short unless it is listed here. List it if it takes more than about a second of a recent
# processor, so that the default tier stays short.
#
# The kept stories of the search are at least medium, so that the default tier need not build it.
set(MEDIUM_TESTS coin_block_template_sorted_test stratum_connections_proxy_test
  stratum_devices_screening_test world_backup world_cash world_commands world_invitation
  world_flawed_pool world_openapi world_payee
  world_power.extended world_power.standard world_restore world_restore_sides
  world_shares.extended world_shares.standard world_traces world_upload world_verdict
  world_visitors)

# A world test belongs in this list if its subject is malformed or hostile input.
set(LONG_TESTS chain_port_headers_test dht_network_test dht_sync_hostile_test documents_workers_test
  miners_work_log_test miners_worker_pace_test mining_plan_test notify_detectors_slow_worker_test
  payments_ledger_repair_test payments_ledger_scan_test server_control_test
  sharechain_chain_levels_test sharechain_headers_store_test sharechain_history_late_test
  sharechain_history_proof_test sharechain_validation_cheap_test
  sharechain_validation_own_share_test store_damage_test stratum_walk_test world_access
  world_borrowing_losses world_borrowing_strangers world_borrowing_trust world_daemon_reports
  world_delivery world_efficiency world_gaps world_lending_bad_lender world_lost_blocks
  world_no_daemon world_pool_change world_repair world_seeds world_self_check world_settings
  world_upstream_login world_rpc_threads)

# Sanitizers make whole nodes four times slower.
set(LONG_WORLD_TESTS world_restore_newer
  world_activity world_best_share world_borrowing world_built_in world_cash_work
  world_certificate world_chain_payments world_checklist world_choice world_club world_crash_alert
  world_credit world_daemon_progress world_day_miner world_dogecoin_login world_expiry
  world_fallback world_fault_report world_first_sync world_guests_news world_healing world_heat
  world_late world_lending world_local_daemon world_long_history world_merged world_miner_facts
  world_miner_problems world_needs world_newcomer world_notify world_paid_once world_partition
  world_pausing world_proxy_failures world_public world_restored world_rule_change world_same_chain
  world_scope world_screening world_search_154 world_search_193411 world_search_292 world_search_299
  world_search_30 world_search_5 world_search_57374 world_search_635 world_search_9530178
  world_search_9530196 world_search_brief_jobs world_search_brief_return world_search_carried_find
  world_search_crawl world_search_crawl_gap world_search_crawl_witness world_search_dogecoin_logins
  world_search_early_block world_search_fixed_user
  world_search_grains world_search_narrow_line world_search_knots world_search_late
  world_search_long_absence world_search_lost_marks world_search_no_line world_search_old_backup
  world_search_old_lead world_search_other_chain world_search_outage world_search_peer_on_fork
  world_search_read_again world_search_restored_rate world_search_short_coinbase
  world_search_silent_sync world_search_split_old_tips world_search_two_upgrades
  world_search_unpaired world_split world_still_daemon world_surge world_tcp_join
  world_tried_devices world_upgrade world_upstream_failure world_vouched world_waiting
  world_wrong_clock world_no_news_lost)

# These need the most time under the sanitizers. Tests of foreign input do not belong here.
set(SLOW_TESTS dht_test dht_mend_test dht_network_mend_test dht_gossip_mesh_test dht_sync_test
  world_club_of_two world_members world_mainnet world_mainnet_changes world_mainnet_day
  miner_v2_test stratum_memory_test stratum_shares_share_test sharechain_history_base_test
  sharechain_history_beside_test
  sharechain_history_prune_test sharechain_history_repair_test sharechain_history_replace_test
  sharechain_history_restart_test
  standings_test standings_bounds_test store_chore_test store_copy_test store_fault_test
  store_sector_test world_breakdown world_dead_board
  world_upgrade.standard world_upgrade.extended world_late_daemon
  world_guests_logins world_ledger world_lending_window world_search_1 world_search_16
  world_search_devices_11 world_search_failing world_search_rest
  world_search_lone_loss world_search_missed_shares
  world_search_117 world_search_fast world_cash_crossing world_two_coins world_firmware
  world_old_pool world_doubt world_reach world_backup_pool
  world_search_main_rules world_dogecoin_ways world_bad_daemons)

# --release runs the tests with these two labels under ThreadSanitizer and for ARM, and --all runs
# the rest. The ARM build has the libraries of Debian 13, whose libmicrohttpd has faults of its own.
set(tsan_core_PATTERN "^(store|net|http)_")
set(arm64_core_PATTERN "^(base|coin|pow|store|http)_|^world_cluster$")

add_custom_target(unit_tests)
foreach(label short medium long long_world slow tsan_core arm64_core)
  add_custom_target(${label}_tests)
  add_dependencies(unit_tests ${label}_tests)
endforeach()

# shoal_speed_of(TEST): sets `speed` to the test's label of the table above.
function(shoal_speed_of test)
  set(speed short)
  if(test IN_LIST LONG_TESTS)
    set(speed long)
  elseif(test IN_LIST LONG_WORLD_TESTS)
    set(speed long_world)
  elseif(test IN_LIST SLOW_TESTS)
    set(speed slow)
  elseif(test IN_LIST MEDIUM_TESTS OR test MATCHES ^world_search_)
    set(speed medium)
  endif()
  return(PROPAGATE speed)
endfunction()

# shoal_label_test(TEST PROGRAM): the label "unit" and those above. The target LABEL_tests
# builds the programs of a label.
function(shoal_label_test test program)
  shoal_speed_of(${test})
  set_tests_properties(${test} PROPERTIES LABELS "unit;${speed}")
  shoal_test_needs(${test} ${program})
  add_dependencies(${speed}_tests ${program})
  foreach(label tsan_core arm64_core)
    if(test MATCHES "${${label}_PATTERN}")
      set_property(TEST ${test} APPEND PROPERTY LABELS ${label})
      add_dependencies(${label}_tests ${program})
    endif()
  endforeach()
endfunction()
