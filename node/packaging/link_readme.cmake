# Corrects the links from and to the README, which is installed beside the pages of the manual.
# The caller sets `docs`: their folder, relative to the prefix.
get_filename_component(prefix "${CMAKE_INSTALL_PREFIX}" ABSOLUTE)
get_filename_component(docs "${docs}" ABSOLUTE BASE_DIR "${prefix}")
set(docs "$ENV{DESTDIR}${docs}")

file(GLOB pages "${docs}/*.md")
foreach(page IN LISTS pages)
  file(READ "${page}" text)
  string(REPLACE "](../README.md" "](README.md" text "${text}")
  string(REPLACE "](docs/" "](" text "${text}")
  string(REPLACE "](LICENSE)" "](copyright)" text "${text}")
  # The rest of the source tree is not installed, so a link to it becomes plain text.
  string(REGEX REPLACE "\\[([^]]*)\\]\\(\\.\\./[^)]*\\)" "\\1" text "${text}")
  file(WRITE "${page}" "${text}")
endforeach()
