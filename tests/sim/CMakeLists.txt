# build/tests/sim: the network's engines under a virtual clock.
shoal_program(sim
  SOURCES main.c chain_compare.c coin_model.c datagrams.c dht_liar.c dht_net.c
    events.c full_node.c geography.c histogram.c mainline_net.c mesh.c miner.c pipe.c random.c
    report.c scenario.c scenario_attack.c scenario_catch_up.c scenario_chain.c scenario_churn.c
    scenario_dht.c scenario_gossip.c scenario_hashrate.c scenario_rival.c scenario_serve.c
    scenario_strangers.c scenario_sync.c scenario_years.c swarm.c toy_chain.c work_model.c sim.c
    scenario_search.c wire_tap.c search/alter.c search/branch.c search/checks.c search/costs.c
    search/faulty.c search/faulty_mining.c search/honest.c search/plan.c search/plan_print.c
    income.c node_watch.c credit/majority.c credit/minority.c credit/mishaps.c credit/stranger.c
    credit/trio.c credit/faults.c credit/pass.c credit/homes.c credit/homes_stories.c
    credit/true_loss.c credit/outages.c credit/apart.c node_daemon.c node_line.c lag_model.c
    credit/older_links.c scenario_routers.c ${CMAKE_SOURCE_DIR}/tests/support/heap.c
  LINKS shoal_mining shoal_dht share_maker mainline_model crypto_model m)
# Proof of work has a stand-in (work_model.h), memory is counted (tests/support/heap.h), messages
# to peers can be intercepted (wire_tap.h), and daemons are models (lag_model.h).
foreach(function sha256d_80 sha256d_80_many pow_hash malloc calloc realloc free transport_send
    transport_send_shared ledger_find backend_refused_branches)
  target_link_options(sim PRIVATE "LINKER:--wrap=${function}")
endforeach()
# The slow functions of libsodium have stand-ins: crypto_model.h.
shoal_library(crypto_model SOURCES crypto_model.c mix.c LINKS PkgConfig::SODIUM)
foreach(function scalarmult scalarmult_base sign_seed_keypair sign_detached sign_verify_detached
    aead_xchacha20poly1305_ietf_encrypt aead_xchacha20poly1305_ietf_decrypt
    aead_chacha20poly1305_ietf_encrypt aead_chacha20poly1305_ietf_decrypt
    stream_chacha20_ietf_xor_ic)
  target_link_options(crypto_model INTERFACE "LINKER:--wrap=crypto_${function}")
endforeach()
# GNU ld reads each library once, and may reach this one before the callers of the stand-ins.
target_link_options(crypto_model INTERFACE "LINKER:--undefined=crypto_model_use")
