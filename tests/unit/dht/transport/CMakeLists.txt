foreach(name endpoint envelope frame half_open identity noise record stream_knock transport
    transport_hostile)
  string(REPLACE transport_ "" file ${name})
  shoal_test(dht_${name}_test SOURCES ${file}_test.c LINKS shoal_transport)
endforeach()
