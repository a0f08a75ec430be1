# cmake -DOUT=manual.md -DTOP=/shoal "-DFILES=/shoal/docs/README.md;..." -P join_manual.cmake: joins
# the files of the manual for manual/pages.js. Each begins with a comment that has its path in TOP.

set(text "")
foreach(file IN LISTS FILES)
  file(RELATIVE_PATH path "${TOP}" "${file}")
  file(READ "${file}" page)
  string(APPEND text "<!-- page: /${path} -->\n${page}")
endforeach()
file(WRITE "${OUT}.new" "${text}")
file(RENAME "${OUT}.new" "${OUT}")
