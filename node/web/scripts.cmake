# Makes the modules d3.js (charts) and qrcode.js from the scripts of other projects, and lists them
# in `script_modules`. The scripts come from the system, or else from npm's folder in the build
# tree. A module whose scripts are missing exports null, and the pages then show tables and text.
set(SHOAL_D3_PATH /usr/share/nodejs CACHE PATH "Folder with d3-shape, d3-scale, ...")
set(SHOAL_QRCODE_PATH /usr/share/nodejs/qrcode-generator CACHE PATH "Folder with qrcode.js")
option(SHOAL_REQUIRE_SCRIPTS "Refuse to build without charts and QR codes, as for a package" OFF)

# Each package follows those that it depends on. The list is complete, so npm chooses no version.
set(d3_packages d3-array@1.2.4 d3-collection@1.0.7 d3-color@1.2.8 d3-format@1.4.1
  d3-interpolate@1.4.0 d3-path@1.0.9 d3-shape@1.3.7 d3-time@1.0.11 d3-time-format@2.1.3
  d3-scale@2.2.2)
set(qrcode_package qrcode-generator@1.4.4)
set(npm_prefix ${CMAKE_BINARY_DIR}/npm)

# find_scripts(OUT NAMES folders...): the paths of NAMES in the first folder that has all of them.
function(find_scripts out names)
  set(${out} "" PARENT_SCOPE)
  foreach(folder IN LISTS ARGN)
    list(TRANSFORM names PREPEND ${folder}/ OUTPUT_VARIABLE paths)
    # Each build repeats the glob, and so notices scripts that were installed or removed.
    file(GLOB found CONFIGURE_DEPENDS ${paths})
    list(LENGTH found found_count)
    list(LENGTH paths wanted_count)
    if(found_count EQUAL wanted_count)
      set(${out} ${paths} PARENT_SCOPE)
      return()
    endif()
  endforeach()
endfunction()

# join_module(NAME EXPORT scripts...): makes the module NAME.js, which exports EXPORT.
function(join_module name export)
  if(NOT ARGN)
    set(export null)
  endif()
  set(module ${CMAKE_CURRENT_BINARY_DIR}/${name}.js)
  set(text "")
  foreach(file IN LISTS ARGN)
    file(READ ${file} script)
    string(APPEND text "${script}\n")
  endforeach()
  # npm's builds of D3 take `this` for the global object, but it is undefined in a module.
  file(WRITE ${module}.new
    "export default (function () {\n${text}return ${export};\n}).call(globalThis);\n")
  file(COPY_FILE ${module}.new ${module} ONLY_IF_DIFFERENT)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${ARGN})
  set(script_modules ${script_modules} ${module} PARENT_SCOPE)
endfunction()

list(TRANSFORM d3_packages REPLACE "(.+)@.+" "\\1/dist/\\1.min.js" OUTPUT_VARIABLE d3_names)
find_scripts(d3_scripts "${d3_names}" ${SHOAL_D3_PATH} ${npm_prefix}/node_modules)
find_scripts(qrcode_script qrcode.js ${SHOAL_QRCODE_PATH}
  ${npm_prefix}/node_modules/qrcode-generator)
join_module(d3 globalThis.d3 ${d3_scripts})
join_module(qrcode qrcode ${qrcode_script})

set(missing "")
if(NOT d3_scripts)
  string(APPEND missing "D3 is not in ${SHOAL_D3_PATH} (SHOAL_D3_PATH). "
    "Without it, the dashboard shows tables instead of charts.\n")
endif()
if(NOT qrcode_script)
  string(APPEND missing "qrcode.js is not in ${SHOAL_QRCODE_PATH} (SHOAL_QRCODE_PATH). "
    "Without it, the dashboard shows invitations only as text.\n")
endif()
if(missing)
  list(JOIN d3_packages " " packages)
  string(REPLACE "'" "'\\''" quoted_prefix "${npm_prefix}")
  # CMake does not wrap an indented line, so the command can be copied.
  string(APPEND missing "To add the scripts, run this command and build again:\n"
    "  npm install --prefix '${quoted_prefix}' --ignore-scripts --no-audit "
    "${packages} ${qrcode_package}\n"
    "On Debian and Ubuntu, \"node/packaging/install-packages web\" adds them, too.\n")
  if(SHOAL_REQUIRE_SCRIPTS)
    message(FATAL_ERROR "A package needs charts and QR codes (SHOAL_REQUIRE_SCRIPTS).\n${missing}")
  endif()
  message(WARNING "${missing}")
endif()
# testnet/run hides CMake's output, and prints this file instead.
file(WRITE ${CMAKE_BINARY_DIR}/missing-scripts.txt "${missing}")
