# build/tests/sim: the network's engines under a virtual clock.
shoal_program(sim
  SOURCES main.c chain_compare.c crypto_model.c datagrams.c dht_liar.c dht_net.c events.c
    full_node.c geography.c histogram.c mesh.c mix.c pipe.c random.c report.c scenario.c
    scenario_attack.c scenario_chain.c scenario_churn.c scenario_dht.c scenario_gossip.c
    scenario_serve.c scenario_sync.c swarm.c toy_chain.c world.c
  LINKS shoal_chain_port shoal_dht share_maker m)
# The slow functions of libsodium have stand-ins: crypto_model.h.
function(use_crypto_model program)
  foreach(function scalarmult scalarmult_base sign_seed_keypair sign_detached sign_verify_detached
      aead_xchacha20poly1305_ietf_encrypt aead_xchacha20poly1305_ietf_decrypt
      aead_chacha20poly1305_ietf_encrypt aead_chacha20poly1305_ietf_decrypt
      stream_chacha20_ietf_xor_ic)
    target_link_options(${program} PRIVATE "LINKER:--wrap=crypto_${function}")
  endforeach()
endfunction()
use_crypto_model(sim)
