foreach(part format message outbox watch_money watch_node watch_workers)
  shoal_test(notify_${part}_test SOURCES ${part}_test.c LINKS shoal_notify share_maker)
endforeach()
