# The program `shoal`. Its parts are libraries, so that tests can use them without a node.
add_subdirectory(base)
add_subdirectory(pow)
add_subdirectory(bitcoin)
add_subdirectory(net)
add_subdirectory(api)
add_subdirectory(backend)
add_subdirectory(web)
add_subdirectory(text)
add_subdirectory(config)
add_subdirectory(show)
add_subdirectory(chain_port)
add_subdirectory(standings)
add_subdirectory(notify)
add_subdirectory(devices)
add_subdirectory(upstream)

# The composition root and the folders that use its state are one library.
shoal_library(shoal_node
  SOURCES authority_file.c blocks.c chain_watch.c clock.c daemons.c grain_shift.c handshakes.c
    hasher.c join.c merged.c miners.c miners_reports.c miners_tls.c node.c own_shares.c solo.c
    work.c
  LINKS shoal_config shoal_chain_port shoal_devices shoal_notify shoal_standings shoal_upstream
    shoal_dht shoal_sharechain shoal_stratum shoal_net shoal_backend shoal_web shoal_api m)
add_subdirectory(swarm)
add_subdirectory(meter)
add_subdirectory(report)
add_subdirectory(operate)
add_subdirectory(upgrade)
add_subdirectory(dashboard)

add_subdirectory(command)
add_subdirectory(setup)
shoal_program(shoal SOURCES main.c LINKS shoal_commands)
add_subdirectory(packaging)
