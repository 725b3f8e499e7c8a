# How sources become libraries. Decision 24 in docs/contributors/decisions gives the reasons.
#
# A target has one of three levels, each with its own precompiled header:
#
#   full    what computes
#   light   what computes little, or waits for the kernel: a quarter less time to compile
#   test    what is run once and built often, and says itself in which line it failed
if(HANSA_OPTIMISED)
  set(options_light -O1)
  set(options_test -O0 -g0)
endif()

if(CMAKE_CXX_COMPILER_ID STREQUAL Clang)
  # clang compiles every inline function of the header, also unused ones that call what libstdc++ does not export.
  add_link_options(-Wl,--gc-sections)
  # clang refuses a precompiled header after a system header has changed. Ninja misses such a change, because a package
  # brings its files with old times. So the precompiled header includes a stamp that follows the time of installation.
  # The stamp names the checkout, since clang can't use the header that the compiler cache has from another one.
  set(stamp ${HANSA_GENERATED}/system_stamp.hpp)
  file(CONFIGURE OUTPUT ${stamp} CONTENT "#define HANSA_CHECKOUT \"${CMAKE_SOURCE_DIR}\"\n")
  add_custom_target(system_stamp BYPRODUCTS ${stamp} COMMENT "Looking for changed system headers" VERBATIM
    COMMAND find ${CMAKE_CXX_IMPLICIT_INCLUDE_DIRECTORIES} -cnewer ${stamp} -exec touch ${stamp} "$<SEMICOLON>" -quit)
  add_compile_options("SHELL:-Xclang -fno-pch-timestamp")  # a header from the cache may be older than its sources
endif()

function(hansa_precompiled level)
  set(target hansa_precompiled_${level})
  set(source ${CMAKE_SOURCE_DIR}/cmake/precompiled/instances.cpp)
  add_library(${target} STATIC EXCLUDE_FROM_ALL ${source})
  set_target_properties(${target} PROPERTIES UNITY_BUILD OFF)
  # In angle brackets: else CMake writes the checkout's path into the header, and a second checkout misses the cache.
  target_precompile_headers(${target} PRIVATE <cmake/precompiled/libraries.hpp> <cmake/precompiled/types.hpp> ${ARGN})
  target_compile_options(${target} PRIVATE ${options_${level}})
  set_target_properties(${target} PROPERTIES
    CXX_COMPILER_LAUNCHER "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/precompiled/launch;${CMAKE_CXX_COMPILER_LAUNCHER}")
  if(CMAKE_CXX_COMPILER_ID STREQUAL Clang)
    add_dependencies(${target} system_stamp)
    target_precompile_headers(${target} PRIVATE <system_stamp.hpp>)
    target_compile_options(${target} PRIVATE -fpch-codegen)
    target_link_libraries(${target} INTERFACE hansa_wire)
    # The fuzzer's tables would keep the unused functions in the program.
    set_source_files_properties(${source} PROPERTIES COMPILE_OPTIONS
      "-Xclang;-building-pch-with-obj;-fno-sanitize-coverage=inline-8bit-counters,pc-table")
  endif()
endfunction()

hansa_precompiled(full)
if(options_light)
  hansa_precompiled(light)
endif()
if(HANSA_TESTS)
  hansa_precompiled(test <gmock/gmock.h>)
  target_link_libraries(hansa_precompiled_test PUBLIC GTest::gmock)
endif()

# hansa_compile(LEVEL target…)
function(hansa_compile level)
  if(NOT TARGET hansa_precompiled_${level})
    set(level full)
  endif()
  foreach(target IN LISTS ARGN)
    target_compile_options(${target} PRIVATE ${options_${level}})
    target_precompile_headers(${target} REUSE_FROM hansa_precompiled_${level})
    target_link_libraries(${target} PRIVATE hansa_precompiled_${level})
  endforeach()
endfunction()

# hansa_units(target "pattern…"…): each argument is a unit, whose sources are compiled as one. A pattern names sources
# without their .cpp. A source belongs to the first unit of its CMakeLists.txt that matches it.
function(hansa_units target)
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
  get_directory_property(taken HANSA_TAKEN)
  foreach(unit IN LISTS ARGN)
    string(REGEX MATCHALL "[^ \n]+" patterns "${unit}")
    list(GET patterns 0 name)
    string(MAKE_C_IDENTIFIER ${name} name)
    list(TRANSFORM patterns APPEND .cpp)
    file(GLOB sources CONFIGURE_DEPENDS ${patterns})
    list(REMOVE_ITEM sources ${taken})
    list(APPEND taken ${sources})
    target_sources(${target} PRIVATE ${sources})
    set_source_files_properties(${sources} PROPERTIES UNITY_GROUP ${name})
  endforeach()
  set_directory_properties(PROPERTIES HANSA_TAKEN "${taken}")
endfunction()

# hansa_library(name [LIGHT] [SOURCES file…] UNITS "pattern…"… LINKS … PRIVATE_LINKS …): SOURCES are compiled alone.
function(hansa_library name)
  cmake_parse_arguments(ARG "LIGHT" "" "SOURCES;UNITS;LINKS;PRIVATE_LINKS" ${ARGN})
  add_library(${name} STATIC ${ARG_SOURCES})
  foreach(source IN LISTS ARG_SOURCES)
    cmake_path(ABSOLUTE_PATH source)
    set_property(DIRECTORY APPEND PROPERTY HANSA_TAKEN ${source})
  endforeach()
  hansa_units(${name} ${ARG_UNITS})
  target_link_libraries(${name} PUBLIC ${ARG_LINKS} PRIVATE ${ARG_PRIVATE_LINKS})
  if(ARG_LIGHT)
    hansa_compile(light ${name})
  else()
    hansa_compile(full ${name})
  endif()
endfunction()
