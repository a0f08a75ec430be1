# Corrects the links from and to the project's README, which is installed as about.md beside the
# index of the manual. The caller sets `docs`: their folder, relative to the prefix.
get_filename_component(prefix "${CMAKE_INSTALL_PREFIX}" ABSOLUTE)
get_filename_component(docs "${docs}" ABSOLUTE BASE_DIR "${prefix}")
set(docs "$ENV{DESTDIR}${docs}")

file(GLOB_RECURSE pages RELATIVE "${docs}" "${docs}/*.md")
list(FILTER pages EXCLUDE REGEX "^licenses/")
foreach(page IN LISTS pages)
  get_filename_component(folder "${docs}/${page}" DIRECTORY)
  file(RELATIVE_PATH up "${folder}" "${docs}") # "" or "../"
  file(READ "${docs}/${page}" text)
  string(REPLACE "](${up}../README.md" "](${up}about.md" text "${text}")
  string(REPLACE "](docs/" "](" text "${text}")
  string(REPLACE "](LICENSE)" "](copyright)" text "${text}")
  # The rest of the source tree is not installed, so a link to it becomes plain text.
  string(REPLACE "." "\\." outside "${up}../")
  string(REGEX REPLACE "\\[([^]]*)\\]\\(${outside}[^)]*\\)" "\\1" text "${text}")
  file(WRITE "${docs}/${page}" "${text}")
endforeach()
