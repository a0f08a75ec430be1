# build/tests/record: a conversation for tests/wire/run.
shoal_program(record
  SOURCES record.c ${CMAKE_SOURCE_DIR}/tests/support/flights.c
    ${CMAKE_SOURCE_DIR}/tests/support/network_attacker.c
    ${CMAKE_SOURCE_DIR}/tests/support/network_look.c
    ${CMAKE_SOURCE_DIR}/tests/support/network_toynet.c
    ${CMAKE_SOURCE_DIR}/tests/support/plain_chain.c
  LINKS shoal_dht)
