# Messages between peers: encoding, announcing and serving. Ids are hashes of headers, hence
# shoal_pow.
shoal_library(shoal_gossip
  SOURCES gossip.c announce.c block.c rank.c seen.c want.c
    peer_message.c relay_queue.c serve.c throttle.c
  LINKS shoal_transport shoal_pow)
