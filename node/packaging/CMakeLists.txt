# Installed files besides the program, and the Debian package, which build-package makes.
include(GNUInstallDirs)
# The maintainer of the Debian package, which "publish prepare" sets.
set(SHOAL_CONTACT "no contact <none@shoal.invalid>")
set(SHOAL_LICENSES "" CACHE PATH "folder with the licences of libraries that are linked statically")

# Manual pages and completions, written by the program itself.

set(made ${CMAKE_CURRENT_BINARY_DIR})
# made_by_shoal(FILE COMMAND...): the output of `shoal COMMAND...`.
function(made_by_shoal file)
  add_custom_command(OUTPUT ${made}/${file}
    COMMAND shoal ${ARGN} > ${made}/${file}
    DEPENDS shoal VERBATIM)
endfunction()
function(compressed file)
  add_custom_command(OUTPUT ${made}/${file}.gz
    COMMAND gzip -9nc ${made}/${file} > ${made}/${file}.gz
    DEPENDS ${made}/${file} VERBATIM)
endfunction()

made_by_shoal(shoal.1 man shoal)
made_by_shoal(shoal.conf.5 man shoal.conf)
made_by_shoal(shoal.bash completion bash)
made_by_shoal(_shoal completion zsh)
made_by_shoal(shoal.fish completion fish)
string(TIMESTAMP changelog_date "%a, %d %b %Y %H:%M:%S +0000" UTC)
# Each build gets a higher version: apt keeps an installed package of the same version.
string(TIMESTAMP built_at "%Y%m%d%H%M%S" UTC)
set(CPACK_DEBIAN_PACKAGE_VERSION ${PROJECT_VERSION}+${built_at})
configure_file(changelog.in ${made}/changelog @ONLY)
set(compressed_files shoal.1 shoal.conf.5 changelog)
foreach(file ${compressed_files})
  compressed(${file})
  list(APPEND outputs ${made}/${file}.gz)
endforeach()
add_custom_target(extras ALL
  DEPENDS ${outputs} ${made}/shoal.bash ${made}/_shoal ${made}/shoal.fish)

set(data ${CMAKE_INSTALL_DATAROOTDIR})
install(TARGETS shoal RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR})
install(FILES ${made}/shoal.1.gz DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
install(FILES ${made}/shoal.conf.5.gz DESTINATION ${CMAKE_INSTALL_MANDIR}/man5)
install(FILES ${made}/shoal.bash DESTINATION ${data}/bash-completion/completions RENAME shoal)
install(FILES ${made}/shoal.fish DESTINATION ${data}/fish/vendor_completions.d)
install(CODE "
  set(build \"${CMAKE_BINARY_DIR}\")
  set(bin \"${CMAKE_INSTALL_BINDIR}\")
  set(made \"${made}\")
  include(\"${CMAKE_CURRENT_SOURCE_DIR}/install.cmake\")")
install(FILES copyright ${made}/changelog.gz DESTINATION ${CMAKE_INSTALL_DOCDIR})
if(SHOAL_LICENSES)
  install(DIRECTORY ${SHOAL_LICENSES}/ DESTINATION ${CMAKE_INSTALL_DOCDIR}/licenses)
endif()
# The operators' pages link to the developers' pages and to the README.
install(DIRECTORY ${CMAKE_SOURCE_DIR}/docs/ DESTINATION ${CMAKE_INSTALL_DOCDIR})
install(FILES ${CMAKE_SOURCE_DIR}/README.md DESTINATION ${CMAKE_INSTALL_DOCDIR} RENAME about.md)
install(CODE "
  set(docs \"${CMAKE_INSTALL_DOCDIR}\")
  include(\"${CMAKE_CURRENT_SOURCE_DIR}/link_readme.cmake\")")

# The check of payouts is a part of the protocol's second implementation. Python follows the
# command's link to find the modules.
set(second ${CMAKE_SOURCE_DIR}/tests/vectors/second)
install(PROGRAMS ${second}/check_payout DESTINATION ${data}/shoal/check COMPONENT check)
foreach(module address basics coin objects payout pool)
  install(FILES ${second}/${module}.py DESTINATION ${data}/shoal/check COMPONENT check)
endforeach()
file(RELATIVE_PATH check ${CMAKE_INSTALL_FULL_BINDIR} ${CMAKE_INSTALL_FULL_DATAROOTDIR}/shoal/check)
file(CREATE_LINK ${check}/check_payout ${made}/shoal-check-payout SYMBOLIC)
install(FILES ${made}/shoal-check-payout DESTINATION ${CMAKE_INSTALL_BINDIR} COMPONENT check)
install(FILES ${made}/shoal-check-payout.1.gz DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
file(CREATE_LINK shoal.1.gz ${made}/shoal-check-payout.1.gz SYMBOLIC)
file(MAKE_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
file(CREATE_LINK ${second}/check_payout ${CMAKE_BINARY_DIR}/bin/shoal-check-payout SYMBOLIC)

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_NAME shoal)
set(CPACK_PACKAGE_CONTACT "${SHOAL_CONTACT}")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "node of a decentralized mining pool")
set(CPACK_PACKAGE_DESCRIPTION "\
Miners connect to the node by Stratum. The nodes of a pool agree on all
miners' work, and every block found pays the miners directly in its coinbase:
there is no operator, no account and no balance to withdraw.
.
shoal needs a synced full node such as bitcoind or litecoind, on this
machine or another one.")
set(CPACK_STRIP_FILES ON)
# The paths in systemd unit and configuration follow from the prefix, which the preset sets.
set(CPACK_SET_DESTDIR ON)
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS
  OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
set(CPACK_DEBIAN_FILE_NAME shoal.deb) # replaces an older one
set(CPACK_DEBIAN_PACKAGE_SECTION net)
set(CPACK_DEBIAN_PACKAGE_PRIORITY optional)
# A wrong clock can cost credit, and a node with few peers cannot detect it.
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS "systemd-timesyncd | time-daemon")
set(CPACK_DEBIAN_PACKAGE_DEPENDS "adduser, ca-certificates, init-system-helpers (>= 1.52), tzdata")
set(CPACK_DEBIAN_PACKAGE_SUGGESTS python3) # for shoal-check-payout
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
# An update of the system must not bring a library with which the node refuses to start.
string(APPEND CPACK_DEBIAN_PACKAGE_DEPENDS ", liblmdb0 (<< ${SHOAL_LMDB_BELOW})")
file(WRITE ${made}/conffiles "/etc/shoal/shoal.conf\n")
set(CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA ${made}/conffiles
  ${CMAKE_CURRENT_SOURCE_DIR}/postinst ${CMAKE_CURRENT_SOURCE_DIR}/prerm
  ${CMAKE_CURRENT_SOURCE_DIR}/postrm)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
include(CPack)
