# What the brain may not know. Run by ctest as: cmake -DROOT=<repository> -P purity.cmake
#
# Time, randomness, threads, files and sockets come into the pure parts as values or not at all; CAF stays behind
# actors/. The link graph holds most of this; here is what a header alone could bring in.
cmake_minimum_required(VERSION 3.25)

set(broken "")

# forbid(REASON PATTERN FILES…): no line of code in FILES matches PATTERN. What stands behind // is talk, not code.
function(forbid reason pattern)
  foreach(file IN LISTS ARGN)
    file(STRINGS ${file} lines REGEX "${pattern}")
    foreach(line IN LISTS lines)
      string(REGEX REPLACE "//.*$" "" code "${line}")
      if(code MATCHES "${pattern}")
        file(RELATIVE_PATH name ${ROOT} ${file})
        string(APPEND broken "  ${name}: ${reason}: ${code}\n")
      endif()
    endforeach()
  endforeach()
  set(broken "${broken}" PARENT_SCOPE)
endfunction()

function(sources_of out)
  set(found "")
  foreach(folder IN LISTS ARGN)
    file(GLOB_RECURSE files ${ROOT}/${folder}/*.hpp ${ROOT}/${folder}/*.cpp)
    list(APPEND found ${files})
  endforeach()
  if(NOT found)
    message(FATAL_ERROR "purity: there is nothing to look at in ${ARGN}")
  endif()
  set(${out} ${found} PARENT_SCOPE)
endfunction()

sources_of(pure protocol include src/scheduling src/simulator/engine src/base/types)
forbid("an adapter's library" "include *[<\"](caf/|zmq|sqlite3|sodium|zstd|boost/|spdlog/|nlohmann/|toml)" ${pure})
forbid("threads" "include *<(thread|mutex|shared_mutex|atomic|condition_variable|future)>" ${pure})
forbid("files, sockets or processes" "include *<(fstream|filesystem|iostream|unistd\\.h|sys/|fcntl\\.h|spawn\\.h)" ${pure})
forbid("a clock" "(system_clock|steady_clock::now|high_resolution_clock|clock_gettime|gettimeofday|[^a-z_]time\\(nullptr\\))"
       ${pure})
forbid("randomness that is not handed in" "(random_device|mt19937|include *<random>|[^a-z_]s?rand\\()" ${pure})

sources_of(brain protocol include)
list(FILTER brain EXCLUDE REGEX "/protocol/wire/")
forbid("msgpack outside the codec" "include *<msgpack" ${brain})
forbid("an opinion or an adapter: arrows point inwards" "include *\"(src|actors|tests)/" ${brain})

sources_of(below_actors src)
list(FILTER below_actors EXCLUDE REGEX "/src/bin/hansad/")
forbid("actors or tests: only the daemon's program knows the actors" "include *\"(actors|tests)/" ${below_actors})

sources_of(scheduling src/scheduling)
forbid("the protocol: scheduling knows only include/" "include *\"protocol/" ${scheduling})

sources_of(actors_alone actors)
forbid("a layer that actors do not know" "include *\"src/(files|api|scheduling|node|backends|platform|gateway|clients|simulator|bin)/"
       ${actors_alone})

sources_of(all_but_actors protocol include src tests)
list(FILTER all_but_actors EXCLUDE REGEX "/tests/unit/actors/")
forbid("CAF outside actors/ and its tests" "(include *[<\"]caf/|caf::)" ${all_but_actors})

sources_of(actors actors tests/unit/actors)
list(FILTER actors EXCLUDE REGEX "/actors/caf\\.hpp$")
forbid("CAF's headers outside actors/caf.hpp" "include *<caf/" ${actors})
forbid("a call that CAF 1.x has removed or deprecated, outside actors/caf.hpp"
       "((anon|delayed|scheduled)_send[(<]|send(<.*>)?\\(this|execution_unit|caf::atom|set_(down|exit|error|default)_handler|monitor\\(|cancel_all|cancel_request_timeout|unhandled_exception|CAF_[A-Z])"
       ${actors})

if(broken)
  message(FATAL_ERROR "purity is broken:\n${broken}")
endif()
