# Gives the unit tests to ctest. Linking a program for each would take a third of the build, so
# tests of one label that are built alike share a program. Each test still runs in its own process,
# and its own target still builds it alone.

set(build_properties LINK_LIBRARIES LINK_OPTIONS COMPILE_OPTIONS COMPILE_DEFINITIONS)

# Sets `source` to the only file of the test, or to "" if the test needs a program of its own.
function(find_shared_source test)
  get_target_property(source ${test} SOURCES)
  get_target_property(folder ${test} SOURCE_DIR)
  cmake_path(ABSOLUTE_PATH source BASE_DIRECTORY ${folder} NORMALIZE)
  if(source MATCHES ";")
    set(source "")
  else()
    # A function that is not static is a main function, or would replace one for all other tests.
    file(STRINGS ${source} public REGEX "^[a-z_][^=;]*[(]")
    list(FILTER public EXCLUDE REGEX "^(static|typedef)")
    if(public)
      set(source "")
    endif()
  endif()
  return(PROPAGATE source)
endfunction()

# Sets `program` to the shared program for this test. It is named after its first test.
function(find_group test)
  shoal_speed_of(${test})
  set(key ${speed})
  foreach(property IN LISTS build_properties)
    get_property(${property} TARGET ${test} PROPERTY ${property})
    string(SHA1 key "${key} ${${property}}")
  endforeach()
  get_property(program GLOBAL PROPERTY unit_group_${key})
  if(NOT program)
    set(program ${test}_group)
    set_property(GLOBAL PROPERTY unit_group_${key} ${program})
    add_executable(${program})
    # The test's own target has the command for the linters.
    set_target_properties(${program} PROPERTIES EXPORT_COMPILE_COMMANDS OFF
      RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests/unit)
    foreach(property IN LISTS build_properties)
      set_property(TARGET ${program} PROPERTY ${property} "${${property}}")
    endforeach()
  endif()
  return(PROPAGATE program)
endfunction()

get_property(tests GLOBAL PROPERTY unit_test_names)
foreach(test IN LISTS tests)
  find_shared_source(${test})
  get_target_property(definitions ${test} COMPILE_DEFINITIONS)
  # The folder of shoal_test_data belongs to the test's own program.
  if(source AND NOT definitions MATCHES TEST_DATA)
    find_group(${test})
    target_sources(${program} PRIVATE ${source})
    cmake_path(RELATIVE_PATH source BASE_DIRECTORY ${CMAKE_SOURCE_DIR})
    add_test(NAME ${test} COMMAND ${program} ${source})
  else()
    set(program ${test})
    add_test(NAME ${test} COMMAND ${program})
  endif()
  shoal_label_test(${test} ${program})
endforeach()
