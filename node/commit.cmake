# Writes the C file OUT with the commit of the source tree TREE, if that has changed.

# `git archive` replaces this by the commit (.gitattributes).
set(commit "$Format:%H$")
if(EXISTS ${TREE}/.git)
  execute_process(COMMAND git -C ${TREE} rev-parse HEAD
    OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  execute_process(COMMAND git -C ${TREE} --no-optional-locks status --porcelain
    OUTPUT_VARIABLE changes ERROR_QUIET)
endif()
if(NOT commit MATCHES "^[0-9a-f]+$")
  set(commit unknown)
elseif(changes)
  string(APPEND commit -modified)
endif()
file(CONFIGURE OUTPUT ${OUT} CONTENT [[
#include "node/base/commit.h"
const char commit_id[] = "@commit@";
]])
