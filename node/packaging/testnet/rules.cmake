# The command shoal-testnet, and its Debian package. Only `cmake --install --component testnet`
# installs it, because the default target lacks its programs.
include(GNUInstallDirs)
set(only COMPONENT testnet EXCLUDE_FROM_ALL)
set(here ${CMAKE_CURRENT_LIST_DIR})
set(made ${CMAKE_BINARY_DIR}/node/packaging)
set(source ${CMAKE_SOURCE_DIR}/testnet)
# testnet/cluster/processes.py finds shoal from here.
set(own lib/shoal-testnet)
set(docs ${CMAKE_INSTALL_DATAROOTDIR}/doc/shoal-testnet)

add_custom_command(OUTPUT ${made}/shoal-testnet.1.gz
  COMMAND gzip -9nc ${here}/shoal-testnet.1 > ${made}/shoal-testnet.1.gz
  DEPENDS ${here}/shoal-testnet.1 VERBATIM)
add_custom_target(testnet_extras DEPENDS ${made}/shoal-testnet.1.gz)
add_dependencies(testnet_extras extras devchain miner)

if(CMAKE_INSTALL_RPATH) # the archive's libraries
  set_target_properties(devchain miner PROPERTIES INSTALL_RPATH "$ORIGIN/../shoal")
endif()
install(TARGETS devchain miner RUNTIME DESTINATION ${own} ${only})
install(PROGRAMS ${source}/run ${source}/mainline.py DESTINATION ${own} ${only})
install(DIRECTORY ${source}/cluster DESTINATION ${own} ${only}
  FILES_MATCHING PATTERN *.py PATTERN __pycache__ EXCLUDE)
file(CREATE_LINK ../${own}/run ${made}/shoal-testnet SYMBOLIC)
install(FILES ${made}/shoal-testnet DESTINATION bin ${only})
install(FILES ${made}/shoal-testnet.1.gz DESTINATION ${CMAKE_INSTALL_MANDIR}/man1 ${only})
install(FILES ${here}/../copyright ${made}/changelog.gz DESTINATION ${docs} ${only})

get_directory_property(package_version DIRECTORY node/packaging
  DEFINITION CPACK_DEBIAN_PACKAGE_VERSION)
configure_file(${here}/package.cmake.in ${CMAKE_BINARY_DIR}/CPackTestnet.cmake @ONLY)
