foreach(name endpoint envelope frame half_open identity noise record stream_knock transport
    transport_hostile)
  shoal_test(dht_${name}_test SOURCES ${name}_test.c LINKS shoal_transport)
endforeach()
