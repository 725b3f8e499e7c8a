# CAF's core library: Debian's libcaf-dev brings headers and library, but no CMake package.
find_path(CAF_INCLUDE_DIR caf/actor_system.hpp)
find_library(CAF_CORE_LIBRARY caf_core)
if(CAF_INCLUDE_DIR)
  # CAF_VERSION is one number: 1706 for 0.17.6. Since 0.18 it stands in build_config.hpp.
  file(GLOB caf_configs ${CAF_INCLUDE_DIR}/caf/config.hpp ${CAF_INCLUDE_DIR}/caf/detail/build_config.hpp)
  set(CAF_VERSION 0)
  foreach(caf_config IN LISTS caf_configs)
    file(STRINGS ${caf_config} caf_line REGEX "^#define CAF_VERSION [0-9]+")
    if(caf_line MATCHES "([0-9]+)")
      math(EXPR caf_major "${CMAKE_MATCH_1} / 10000")
      math(EXPR caf_minor "${CMAKE_MATCH_1} / 100 % 100")
      math(EXPR caf_patch "${CMAKE_MATCH_1} % 100")
      set(CAF_VERSION ${caf_major}.${caf_minor}.${caf_patch})
    endif()
  endforeach()
endif()
include(FindPackageHandleStandardArgs)
find_package_handle_standard_args(CAF REQUIRED_VARS CAF_CORE_LIBRARY CAF_INCLUDE_DIR
  VERSION_VAR CAF_VERSION HANDLE_VERSION_RANGE)
if(CAF_FOUND AND NOT TARGET CAF::core)
  add_library(CAF::core UNKNOWN IMPORTED)
  set_target_properties(CAF::core PROPERTIES
    IMPORTED_LOCATION ${CAF_CORE_LIBRARY}
    INTERFACE_INCLUDE_DIRECTORIES ${CAF_INCLUDE_DIR}
    INTERFACE_SYSTEM_INCLUDE_DIRECTORIES ${CAF_INCLUDE_DIR})
endif()
