# Embeds the files of the dashboard in the program. d3.js is joined from the parts of D3 that the
# charts use, qrcode.js from qrcode-generator.
set(files index.html markdown.js page_manual.js remedies.js
  style.css theme.js app.js banners.js bans.js chain_picture.js
  chart.js connect.js documents.js dom.js earnings.js feed.js forms.js health.js history_chart.js
  invitation.js link_picture.js notified.js page_history.js page_pool.js
  page_block.js page_blocks.js page_chain.js page_miner.js
  page_miners.js page_overview.js page_payments.js page_peers.js page_settings.js page_share.js
  page_standings.js page_worker.js pager.js parts.js power.js restore.js roles.js settings_lists.js
  settings_card.js settings_form.js settings_kinds.js settings_kinds_daemon.js
  settings_kinds_pool.js settings_values.js setup_step.js setup_links.js
  settings_notifications.js setup.css setup.html setup.js table.js theme_choice.js units.js
  workers.js zone.js icon.svg icon.png manifest.webmanifest
  activity.js good_news.js pool_life.js smoothing.js
  connect_devices.js connect_form.js copy.js field_notes.js setup_odds.js setup_running.js
  setup_public_pools.js public_nodes.js settings_kinds_public.js settings_kinds_proxy.js
  settings_kinds_loans.js)

# From Debian's packages node-d3-shape and node-d3-scale, after the parts that they depend on.
set(d3_parts array collection color format interpolate path shape time time-format scale)
set(SHOAL_D3_PATH /usr/share/nodejs CACHE PATH "Folder with d3-shape, d3-scale, ...")
set(d3_files "")
foreach(part IN LISTS d3_parts)
  set(file ${SHOAL_D3_PATH}/d3-${part}/dist/d3-${part}.min.js)
  if(NOT EXISTS ${file})
    message(FATAL_ERROR "${file} not found: install Debian's node-d3-shape and node-d3-scale, "
      "or set SHOAL_D3_PATH to the folder that contains d3-${part}")
  endif()
  list(APPEND d3_files ${file})
endforeach()

set(SHOAL_QRCODE_PATH /usr/share/nodejs/qrcode-generator CACHE PATH "Folder with qrcode.js")
if(NOT EXISTS ${SHOAL_QRCODE_PATH}/qrcode.js)
  message(FATAL_ERROR "${SHOAL_QRCODE_PATH}/qrcode.js not found: install Debian's "
    "node-qrcode-generator, or set SHOAL_QRCODE_PATH to the folder that contains qrcode.js")
endif()

# join_module(NAME EXPORT scripts...): makes the module NAME.js, and adds it to the files.
function(join_module name export)
  set(module ${CMAKE_CURRENT_BINARY_DIR}/${name}.js)
  add_custom_command(
    OUTPUT ${module}
    COMMAND ${CMAKE_COMMAND} -DOUT=${module} "-DFILES=${ARGN}" -DEXPORT=${export}
      -P ${CMAKE_CURRENT_SOURCE_DIR}/join_module.cmake
    DEPENDS ${ARGN} join_module.cmake
    COMMENT "Joining ${name}.js"
    VERBATIM)
  set(files ${files} ${module} PARENT_SCOPE)
endfunction()

list(TRANSFORM files PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/)
join_module(d3 globalThis.d3 ${d3_files})
join_module(qrcode qrcode ${SHOAL_QRCODE_PATH}/qrcode.js)

# The pages of the manual that an owner needs, in the order of their contents.
set(manual_pages start install daemons joining tor bitcoin-cash dogecoin payments miners dashboard
  notifications configuration operating choice-of-work fall-back troubleshooting commands
  large-sites authority-key notify-program databases glossary)
list(TRANSFORM manual_pages REPLACE ".+" "${CMAKE_SOURCE_DIR}/docs/\\0.md")
set(manual ${CMAKE_CURRENT_BINARY_DIR}/manual.md)
add_custom_command(
  OUTPUT ${manual}
  COMMAND ${CMAKE_COMMAND} -DOUT=${manual} "-DFILES=${manual_pages}"
    -P ${CMAKE_CURRENT_SOURCE_DIR}/join_manual.cmake
  DEPENDS ${manual_pages} join_manual.cmake
  COMMENT "Joining the manual"
  VERBATIM)
list(APPEND files ${manual})

# The first start shows the README's table of the public pools.
set(public_pools ${CMAKE_CURRENT_BINARY_DIR}/public_pools.md)
add_custom_command(
  OUTPUT ${public_pools}
  COMMAND ${CMAKE_COMMAND} -DOUT=${public_pools} -DPAGE=${CMAKE_SOURCE_DIR}/README.md
    "-DHEAD=public pool" -P ${CMAKE_CURRENT_SOURCE_DIR}/copy_table.cmake
  DEPENDS ${CMAKE_SOURCE_DIR}/README.md copy_table.cmake
  COMMENT "Copying the table of public pools"
  VERBATIM)
list(APPEND files ${public_pools})

set(embedded ${CMAKE_CURRENT_BINARY_DIR}/web_files.c)
add_custom_command(
  OUTPUT ${embedded}
  COMMAND ${CMAKE_COMMAND} -DOUT=${embedded} "-DFILES=${files}"
    -P ${CMAKE_CURRENT_SOURCE_DIR}/embed.cmake
  DEPENDS ${files} embed.cmake
  COMMENT "Embedding the dashboard"
  VERBATIM)

shoal_library(shoal_web SOURCES ${embedded} LINKS)
