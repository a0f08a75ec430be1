# Borrowed templates: the borrower's and the lender's side.
shoal_library(shoal_loans
  SOURCES peer_borrower.c peer_borrower_aux_ids.c peer_borrower_blocks.c peer_borrower_headers.c
          peer_borrower_offers.c peer_borrower_scouts.c peer_lender.c
  LINKS shoal_transport shoal_gossip)
