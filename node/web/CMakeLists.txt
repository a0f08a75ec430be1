# Embeds the files of the dashboard in the program. d3.js is joined from the parts of D3 that the
# charts use.
set(files index.html style.css theme.js activity.js app.js banners.js bans.js chain_picture.js
  chart.js connect.js documents.js dom.js earnings.js feed.js forms.js history_chart.js
  link_picture.js page_block.js page_blocks.js page_chain.js page_miner.js page_miners.js
  page_overview.js page_payments.js page_peers.js page_settings.js page_share.js page_standings.js
  page_worker.js pager.js parts.js power.js roles.js settings_lists.js settings_notifications.js
  setup.css setup.html setup.js table.js theme_choice.js units.js workers.js zone.js icon.svg)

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
set(d3 ${CMAKE_CURRENT_BINARY_DIR}/d3.js)
add_custom_command(
  OUTPUT ${d3}
  COMMAND ${CMAKE_COMMAND} -DOUT=${d3} "-DFILES=${d3_files}"
    -P ${CMAKE_CURRENT_SOURCE_DIR}/join_d3.cmake
  DEPENDS ${d3_files} join_d3.cmake
  COMMENT "Joining the parts of D3"
  VERBATIM)

list(TRANSFORM files PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/)
list(APPEND files ${d3})
set(embedded ${CMAKE_CURRENT_BINARY_DIR}/web_files.c)
add_custom_command(
  OUTPUT ${embedded}
  COMMAND ${CMAKE_COMMAND} -DOUT=${embedded} "-DFILES=${files}"
    -P ${CMAKE_CURRENT_SOURCE_DIR}/embed.cmake
  DEPENDS ${files} embed.cmake
  COMMENT "Embedding the dashboard"
  VERBATIM)

shoal_library(shoal_web SOURCES ${embedded} LINKS)
