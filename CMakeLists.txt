# One target a box of docs/contributors/architecture.md: the link graph is the architecture. Arrows point one way:
# bin -> actors -> adapters -> protocol -> include.
cmake_minimum_required(VERSION 3.25)
project(hansa VERSION 0.6.0 LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -g1")
set(CMAKE_CXX_FLAGS_QUICK "-O0 -g1")  # a build type for the first demo, and for work on unit tests
set(HANSA_SANITIZE OFF CACHE STRING "ON: address and undefined-behaviour sanitizers; thread: the thread sanitizer")
option(HANSA_FUZZ "Build what tests/fuzz feeds with any bytes; needs clang, and no tests are built" OFF)
option(HANSA_TESTS "Build the tests" ON)
if(CMAKE_BUILD_TYPE STREQUAL Release AND NOT HANSA_SANITIZE AND NOT HANSA_FUZZ)
  set(HANSA_OPTIMISED ON)
endif()
# Several sources of a target are compiled as one: headers and templates are most of the work, and a clean build takes
# half the time. OFF compiles each source alone, which suits work on a few files.
option(HANSA_UNITY "Compile the sources of a target together" ON)
set(CMAKE_UNITY_BUILD ${HANSA_UNITY})
set(CMAKE_UNITY_BUILD_BATCH_SIZE 32)

add_compile_options(-Wall -Wextra -Wpedantic -Wshadow)
# Warnings are errors only with the compiler of CI. Another compiler's new warning must not stop a newcomer's build.
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION MATCHES "^12[.]2[.]")
  add_compile_options(-Werror)
endif()
add_compile_options(-Wno-missing-field-initializers)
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
file(GLOB_RECURSE catalogues CONFIGURE_DEPENDS src/messages/*.toml src/client/text/*.po)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${catalogues} src/messages/catalogues.py)
execute_process(COMMAND python3 ${CMAKE_SOURCE_DIR}/src/messages/catalogues.py ${CMAKE_BINARY_DIR} COMMAND_ERROR_IS_FATAL ANY)
include(cmake/CredentialNames.cmake)
include(cmake/EmbedText.cmake)
include_directories(${HANSA_GENERATED})

list(APPEND CMAKE_MODULE_PATH ${CMAKE_SOURCE_DIR}/cmake)
find_package(Threads REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(SYSTEMD REQUIRED IMPORTED_TARGET libsystemd)
if(HANSA_TESTS)
  enable_testing()
  find_package(GTest REQUIRED)
  include(HansaTest)
endif()
include(HansaCompile)

# A box: a static library of the files in one folder, linked to what it may know of. LIGHT: see HansaCompile.
function(hansa_library name)
  cmake_parse_arguments(ARG "LIGHT" "" "SOURCES;LINKS;PRIVATE_LINKS" ${ARGN})
  add_library(${name} STATIC ${ARG_SOURCES})
  target_include_directories(${name} PUBLIC ${CMAKE_SOURCE_DIR} ${CMAKE_SOURCE_DIR}/include)
  target_link_libraries(${name} PUBLIC ${ARG_LINKS} PRIVATE ${ARG_PRIVATE_LINKS})
  if(ARG_LIGHT)
    hansa_compile(light ${name})
  else()
    hansa_compile(full ${name})
  endif()
endfunction()

file(READ src/os/slurm_commands.hpp slurm_commands)
string(REGEX MATCHALL "\"[a-z]+\"" slurm_commands "${slurm_commands}")
string(REPLACE "\"" "" slurm_commands "${slurm_commands}")

foreach(box IN ITEMS
    src/types protocol
    src/scheduling/planner src/scheduling/placement src/scheduling/policy src/simulation
    src/os src/clock src/identity src/audit src/config src/enrolment src/store src/backup src/transport src/bundle src/images src/staging src/backends
    src/api src/billing src/sealed src/platform src/gateway src/telemetry src/history src/service src/streams src/home src/web
    actors src/job_description src/templates src/dev_machines src/serving src/client src/replay src/oidc src/bin)
  if(EXISTS ${CMAKE_SOURCE_DIR}/${box}/CMakeLists.txt)
    add_subdirectory(${box})
  endif()
endforeach()
if(NOT HANSA_SANITIZE AND NOT HANSA_FUZZ)
  add_subdirectory(deploy/packages)
endif()
if(HANSA_TESTS)
  add_subdirectory(tests)
endif()
if(HANSA_TESTS OR HANSA_FUZZ)
  add_subdirectory(tests/fuzz EXCLUDE_FROM_ALL)  # known to the optimised build too, so that clang-tidy reads it
endif()
