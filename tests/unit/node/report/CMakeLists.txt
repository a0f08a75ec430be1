foreach(part miner_book miner_book_idle report report_books report_history report_merged
    report_pages report_payments report_solo report_standings report_statement report_status
    report_workers worker_pace)
  shoal_test(node_${part}_test SOURCES ${part}_test.c report_ask.c LINKS node_fixture)
endforeach()
shoal_test(node_report_power_test
  SOURCES report_power_test.c report_ask.c ../api/access_fixture.c
    ${CMAKE_SOURCE_DIR}/tests/support/fake_daemon_http.c
  LINKS node_fixture)
shoal_test(node_payout_book_test SOURCES payout_book_test.c LINKS chain_port_fixture shoal_node)
