# Each layer of src/README.md has its libraries. cmake/HansaCompile.cmake says how they are compiled.
cmake_minimum_required(VERSION 4.4)
project(hansa VERSION 0.6.0 LANGUAGES CXX)

# cmake/toolchain says why a cross compiler may be older.
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16 AND NOT CMAKE_CROSSCOMPILING
   OR CMAKE_CXX_COMPILER_ID STREQUAL Clang AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 22)
  message(FATAL_ERROR "Hansa needs GCC 16 or clang 22, and ${CMAKE_BINARY_DIR} uses ${CMAKE_CXX_COMPILER} "
    "${CMAKE_CXX_COMPILER_VERSION}. Remove that folder, and run ./dev again.")
endif()

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # there are none, and the search would read every source twice
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -g1")
set(CMAKE_CXX_FLAGS_QUICK "-O0 -g0")  # a build type for the first demo, and for work on unit tests
set(HANSA_SANITIZE OFF CACHE STRING "ON: address and undefined-behaviour sanitizers; thread: the thread sanitizer")
option(HANSA_FUZZ "Build what tests/fuzz feeds with any bytes; needs clang, and no tests are built" OFF)
option(HANSA_TESTS "Build the tests" ON)
option(HANSA_PAGE "Build the web page into hansad; needs npm" ON)
if(CMAKE_BUILD_TYPE STREQUAL Release AND NOT HANSA_SANITIZE AND NOT HANSA_FUZZ)
  set(HANSA_OPTIMISED ON)
endif()
option(HANSA_UNITY "Compile the sources of a unit together; OFF suits work on a few files" ON)
set(CMAKE_UNITY_BUILD ${HANSA_UNITY})
set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)

add_compile_options(-Wall -Wextra -Wpedantic -Wshadow)
# Warnings are errors only with the compiler of CI. Another compiler's new warning must not stop a newcomer's build.
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION MATCHES "^16[.]2[.]")
  add_compile_options(-Werror)
endif()
add_compile_options(-Wno-missing-field-initializers)
add_compile_options(-Wno-cpp)  # Debian's Abseil includes <ciso646>, which answers with a #warning
# An index past the end, or an empty optional that is read, ends the program: also in packages, which are what is tested.
add_compile_definitions(_GLIBCXX_ASSERTIONS)
# __FILE__ does not name the checkout, so that a second one finds its objects in the compiler cache.
add_compile_options(-fmacro-prefix-map=${CMAKE_SOURCE_DIR}/=)
# g++ that looks for garbage less often takes a tenth less time.
add_compile_options("$<$<CXX_COMPILER_ID:GNU>:SHELL:--param ggc-min-heapsize=512000>")
add_compile_options($<$<CXX_COMPILER_ID:GNU>:-fpch-preprocess>)  # lets ccache see the precompiled header
if(CMAKE_SYSTEM_PROCESSOR STREQUAL aarch64)
  add_compile_options(-fsigned-char -ffp-contract=off -Wno-psabi)  # bytes compare and prices round as on x86-64
  add_link_options(-Wl,-z,max-page-size=65536)  # the pages of Rocky 8, openEuler and Kylin
endif()
if(HANSA_SANITIZE STREQUAL thread)
  add_compile_options(-fsanitize=thread -O0 -g1)
  add_link_options(-fsanitize=thread)
elseif(HANSA_SANITIZE)
  # Without two checks: a null pointer ends in the address sanitizer anyway, and looking into the type of an object takes
  # descriptors, which tests that leave none cannot give.
  add_compile_options(-fsanitize=address,undefined -fno-sanitize=null,vptr -fno-sanitize-recover=undefined
    -fno-omit-frame-pointer -O0 -g1)
  add_link_options(-fsanitize=address,undefined)
  if(CMAKE_CXX_COMPILER_ID STREQUAL Clang)
    # One build for what is tested and what is fuzzed briefly: counters alone cost the tests little.
    add_compile_options(-fsanitize-coverage=inline-8bit-counters,pc-table)
    add_compile_options(-fsanitize-address-outline-instrumentation)  # calls compile faster than checks in line
  endif()
endif()
if(HANSA_FUZZ)
  add_compile_options(-fsanitize=fuzzer-no-link,address,undefined -fno-sanitize-recover=undefined -fno-omit-frame-pointer -O1 -g1)
  add_link_options(-fsanitize=address,undefined)
  set(HANSA_TESTS OFF)
endif()
find_program(MOLD mold)
if(MOLD AND NOT CMAKE_CROSSCOMPILING)
  add_link_options(-fuse-ld=mold)
endif()

# While configuring, so that the headers of messages exist for every target and for the linters.
set(HANSA_GENERATED ${CMAKE_BINARY_DIR}/generated)
file(GLOB_RECURSE catalogues CONFIGURE_DEPENDS src/base/messages/*.toml src/clients/command/text/*.po)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${catalogues} src/base/messages/catalogues.py)
execute_process(COMMAND python3 ${CMAKE_SOURCE_DIR}/src/base/messages/catalogues.py ${CMAKE_BINARY_DIR} COMMAND_ERROR_IS_FATAL ANY)
include(cmake/CredentialNames.cmake)
include(cmake/EmbedText.cmake)
include(cmake/RuntimeLibraries.cmake)
include_directories(${HANSA_GENERATED} ${CMAKE_SOURCE_DIR} ${CMAKE_SOURCE_DIR}/include)

list(APPEND CMAKE_MODULE_PATH ${CMAKE_SOURCE_DIR}/cmake)
find_package(Threads REQUIRED)
find_package(PkgConfig REQUIRED)
foreach(package IN ITEMS absl nlohmann_json OpenSSL SQLite3 ZLIB)
  find_package(${package} REQUIRED)
endforeach()
pkg_check_modules(SYSTEMD REQUIRED IMPORTED_TARGET libsystemd)
pkg_check_modules(ZMQ REQUIRED IMPORTED_TARGET libzmq)
# Targets name these by their short names, not by their files: a static program then takes the archives.
pkg_check_modules(ALSO_STATIC REQUIRED fuse3 libseccomp libsodium libutf8proc libzstd yaml-0.1)
if(HANSA_TESTS)
  enable_testing()
  find_package(GTest REQUIRED)
  include(HansaTest)
endif()
include(HansaCompile)

file(READ src/base/os/slurm_commands.hpp slurm_commands)
string(REGEX MATCHALL "\"[a-z]+\"" slurm_commands "${slurm_commands}")
string(REPLACE "\"" "" slurm_commands "${slurm_commands}")

add_subdirectory(protocol)
foreach(layer IN ITEMS base files api scheduling node backends site platform gateway clients simulator)
  add_subdirectory(src/${layer})
endforeach()
add_subdirectory(actors)
add_subdirectory(src/bin)
if(NOT HANSA_SANITIZE AND NOT HANSA_FUZZ)
  add_subdirectory(deploy/packages)
endif()
if(HANSA_TESTS)
  add_subdirectory(tests)
endif()
if(HANSA_TESTS OR HANSA_FUZZ)
  add_subdirectory(tests/fuzz EXCLUDE_FROM_ALL)  # known to the optimised build too, so that clang-tidy reads it
endif()
