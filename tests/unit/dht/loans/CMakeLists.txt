foreach(name borrower borrower_aux_ids borrower_blocks borrower_headers borrower_scouts lender)
  shoal_test(dht_peer_${name}_test SOURCES peer_${name}_test.c LINKS network_toynet crypto_model)
endforeach()
