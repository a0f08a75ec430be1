# cmake -DOUT=d3.js "-DFILES=a.js;b.js" -DEXPORT=globalThis.d3 -P join_module.cmake: joins the
# scripts of a library into one module, which exports EXPORT. FILES are in the order of their
# dependencies.

set(text "")
foreach(file IN LISTS FILES)
  file(READ "${file}" script)
  string(APPEND text "${script}\n")
endforeach()
string(APPEND text "export default ${EXPORT};\n")
file(WRITE "${OUT}.new" "${text}")
file(RENAME "${OUT}.new" "${OUT}")
