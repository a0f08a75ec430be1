foreach(part access_client command_pool commands)
  shoal_test(node_${part}_test SOURCES ${part}_test.c LINKS shoal_commands)
endforeach()
shoal_test(node_pool_daemon_test SOURCES pool_daemon_test.c LINKS shoal_commands shoal_test_daemon)
