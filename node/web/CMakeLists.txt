# Embeds the files of the dashboard in the program.
set(files index.html manual_pages.js markdown.js page_manual.js remedies.js checklist.js
  style.css theme.js app.js banners.js bans.js chain_picture.js
  chart.js connect.js documents.js dom.js earnings.js efficiency.js
  feed.js forms.js health.js history_chart.js
  invitation.js link_picture.js notified.js page_history.js page_pool.js
  breakdown.js page_block.js page_blocks.js page_chain.js page_miner.js
  page_miners.js page_overview.js page_payments.js page_peers.js page_settings.js page_share.js
  page_standings.js page_worker.js pager.js parts.js patch.js power.js restore.js roles.js settings_lists.js
  daemon_service.js factory_users.js
  daemon_steps.js settings_card.js settings_form.js settings_kinds.js settings_kinds_daemon.js
  settings_kinds_pool.js settings_values.js setup_step.js setup_links.js setup_state.js setup_kept.js
  settings_notifications.js setup.css setup.html setup.js table.js theme_choice.js units.js
  workers.js zone.js icon.svg icon.png manifest.webmanifest
  address_choice.js next_payout.js odds.js activity.js good_news.js pool_life.js smoothing.js
  connect_devices.js connect_form.js copy.js field_notes.js setup_odds.js setup_running.js
  setup_screens.js setup_public_pools.js public_nodes.js settings_kinds_public.js settings_kinds_proxy.js
  settings_kinds_loans.js)
list(TRANSFORM files PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/)

include(scripts.cmake)
list(APPEND files ${script_modules})

# The manual has the pages that its index lists above those for developers.
set(docs ${CMAKE_SOURCE_DIR}/docs)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${docs}/README.md)
file(READ ${docs}/README.md index)
string(REGEX REPLACE "\n## For developers.*" "" index "${index}")
string(REGEX MATCHALL "[A-Za-z0-9./-]+\\.md" listed "${index}")
list(REMOVE_DUPLICATES listed)
list(TRANSFORM listed PREPEND ${docs}/)
set(manual_pages ${docs}/README.md ${listed} ${CMAKE_CURRENT_SOURCE_DIR}/manual_moves.txt)
file(GLOB pictures CONFIGURE_DEPENDS ${docs}/pictures/*.png ${docs}/pictures/*.svg)
set(manual ${CMAKE_CURRENT_BINARY_DIR}/manual.md)
add_custom_command(
  OUTPUT ${manual}
  COMMAND ${CMAKE_COMMAND} -DOUT=${manual} -DTOP=${CMAKE_SOURCE_DIR} "-DFILES=${manual_pages}"
    -P ${CMAKE_CURRENT_SOURCE_DIR}/join_manual.cmake
  DEPENDS ${manual_pages} join_manual.cmake
  COMMENT "Joining the manual"
  VERBATIM)
list(APPEND files ${manual} ${pictures})

set(embedded ${CMAKE_CURRENT_BINARY_DIR}/web_files.c)
add_custom_command(
  OUTPUT ${embedded}
  COMMAND ${CMAKE_COMMAND} -DOUT=${embedded} "-DFILES=${files}"
    -P ${CMAKE_CURRENT_SOURCE_DIR}/embed.cmake
  DEPENDS ${files} embed.cmake
  COMMENT "Embedding the dashboard"
  VERBATIM)

shoal_library(shoal_web SOURCES ${embedded} LINKS)
