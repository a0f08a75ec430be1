add_subdirectory(store)
shoal_library(history_fixture SOURCES history_fixture.c killed_store.c LINKS chain_port_fixture)

shoal_test_tree(sharechain . history_fixture)
target_link_options(sharechain_history_load_test PRIVATE -Wl,--wrap=header_chain_read)
target_link_options(sharechain_chain_levels_test PRIVATE -Wl,--wrap=payout_plan_new)
target_link_options(sharechain_chain_links_test PRIVATE
  -Wl,--wrap=header_chain_plain_bits,--wrap=payout_plan_new)
