# How hard the compiler works on a target, and the precompiled header that goes with it.
#
#   full    what computes
#   light   what computes little, or waits for the kernel: a quarter less time to compile
#   test    what is run once and built often, and says itself in which line it failed
#
# The headers hold other libraries alone, so no change to Hansa outdates them.
if(HANSA_OPTIMISED)
  set(options_light -O1)
  set(options_test -O0 -g0)
endif()
# clang compiles every inline function of the header, also unused ones that call what libstdc++ does not export.
add_link_options($<$<CXX_COMPILER_ID:Clang>:-Wl,--gc-sections>)

function(hansa_precompiled level)
  set(target hansa_precompiled_${level})
  set(source ${CMAKE_SOURCE_DIR}/cmake/precompiled/instances.cpp)
  add_library(${target} STATIC EXCLUDE_FROM_ALL ${source})
  set_target_properties(${target} PROPERTIES UNITY_BUILD OFF)
  target_include_directories(${target} PUBLIC ${CMAKE_SOURCE_DIR})
  # In angle brackets: else CMake writes the checkout's path into the header, and a second checkout misses the cache.
  target_precompile_headers(${target} PRIVATE <cmake/precompiled/libraries.hpp> ${ARGN})
  target_compile_options(${target} PRIVATE ${options_${level}})
  if(CMAKE_CXX_COMPILER_ID STREQUAL Clang)
    target_compile_options(${target} PRIVATE -fpch-codegen)
    # The fuzzer's tables would keep the unused functions in the program.
    set_source_files_properties(${source} PROPERTIES COMPILE_OPTIONS
      "-Xclang;-building-pch-with-obj;-fno-sanitize-coverage=inline-8bit-counters,pc-table")
  endif()
endfunction()

hansa_precompiled(full)
hansa_precompiled(light)
if(HANSA_TESTS)
  hansa_precompiled(test <gmock/gmock.h>)
  target_link_libraries(hansa_precompiled_test PUBLIC GTest::gmock)
endif()

# hansa_compile(LEVEL target…)
function(hansa_compile level)
  foreach(target IN LISTS ARGN)
    target_compile_options(${target} PRIVATE ${options_${level}})
    target_precompile_headers(${target} REUSE_FROM hansa_precompiled_${level})
    target_link_libraries(${target} PRIVATE hansa_precompiled_${level})
  endforeach()
endfunction()
