# Identities, node records and encrypted connections.
shoal_library(shoal_transport
  SOURCES endpoint.c envelope.c frame.c half_open.c identity.c noise.c pool_hash.c record.c
    stream_knock.c transport.c receive.c
  LINKS shoal_base PkgConfig::SODIUM ${MSGPACK_LIBRARY})
