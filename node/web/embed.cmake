# cmake -DOUT=files.c "-DFILES=/a.html;/b.js" -P embed.cmake: writes web_file_get of web.h with the
# content of FILES, plain and compressed.

function(content_type file out)
  if(file MATCHES "\\.html$")
    set(${out} "text/html; charset=utf-8" PARENT_SCOPE)
  elseif(file MATCHES "\\.js$")
    set(${out} "text/javascript; charset=utf-8" PARENT_SCOPE)
  elseif(file MATCHES "\\.css$")
    set(${out} "text/css; charset=utf-8" PARENT_SCOPE)
  elseif(file MATCHES "\\.md$")
    set(${out} "text/plain; charset=utf-8" PARENT_SCOPE)
  elseif(file MATCHES "\\.svg$")
    set(${out} "image/svg+xml" PARENT_SCOPE)
  elseif(file MATCHES "\\.png$")
    set(${out} "image/png" PARENT_SCOPE)
  elseif(file MATCHES "\\.webmanifest$")
    set(${out} "application/manifest+json" PARENT_SCOPE)
  else()
    message(FATAL_ERROR "embed.cmake: no content type for ${file}")
  endif()
endfunction()

# Appends the file to `arrays`. Without the hash, ccache 4.7 would miss an edit of the file.
function(add_array file name)
  file(SHA1 "${file}" hash)
  string(APPEND arrays "static const uint8_t ${name}[] = { // ${hash}\n#embed \"${file}\"\n};\n")
  set(arrays "${arrays}" PARENT_SCOPE)
endfunction()

# Without this variable, CMake writes the time into each gzip header, and no two builds are equal.
set(ENV{SOURCE_DATE_EPOCH} 0)
set(arrays "")
set(rows "")
set(count 0)
foreach(file IN LISTS FILES)
  get_filename_component(name "${file}" NAME)
  cmake_path(IS_PREFIX CMAKE_CURRENT_LIST_DIR "${file}" is_own)
  if(is_own)
    file(RELATIVE_PATH name "${CMAKE_CURRENT_LIST_DIR}" "${file}")
  endif()
  add_array("${file}" bytes_${count})
  set(gzip "nullptr, 0")
  if(NOT name MATCHES "\\.png$")
    set(packed "${OUT}.${count}.gz")
    file(ARCHIVE_CREATE OUTPUT "${packed}" PATHS "${file}" FORMAT raw COMPRESSION GZip
      COMPRESSION_LEVEL 9)
    add_array("${packed}" packed_${count})
    set(gzip "packed_${count}, sizeof packed_${count}")
  endif()
  content_type("${file}" type)
  set(path "/${name}")
  if(name STREQUAL "index.html")
    set(path "/")
  endif()
  string(APPEND rows
    "    {\"${path}\", \"${type}\", bytes_${count}, sizeof bytes_${count}, ${gzip}},\n")
  math(EXPR count "${count} + 1")
endforeach()

file(WRITE "${OUT}.new" "// Made by node/web/embed.cmake.
#include \"node/web/web.h\"

${arrays}
static const struct web_file files[] = {
${rows}};

const struct web_file *web_file_get(size_t i)
{
    return i < sizeof(files) / sizeof(files[0]) ? &files[i] : nullptr;
}
")
file(RENAME "${OUT}.new" "${OUT}")
