find_package(prometheus-cpp REQUIRED)

hansa_library(hansa_site
  UNITS
    "store/* history/*"
    "transport/*"
    "staging/* staging/store/* staging/transfer/* staging/inputs/* staging/results/*"
    "staging/*/*"
    "requests/* backup/peer_copies/* backup/peer_copies/*/*"
  LINKS hansa_backends hansa_log hansa_protocol hansa_scheduling hansa_site_light
  PRIVATE_LINKS PkgConfig::ZMQ SQLite::SQLite3 sodium)

set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/docs/api/openapi.json)
execute_process(COMMAND python3 ${CMAKE_SOURCE_DIR}/docs/routes.py states OUTPUT_VARIABLE STATE_TABLE COMMAND_ERROR_IS_FATAL ANY)
configure_file(backup/state_kinds.cpp.in state_kinds.cpp @ONLY)

# The parts that compute little.
hansa_library(hansa_site_light LIGHT
  SOURCES enrolment/enrolment_server.cpp  # alone, because its class has members of types that are private to the file
  UNITS "config/* backup/* ${CMAKE_CURRENT_BINARY_DIR}/state_kinds" "audit/* enrolment/* local_users/* metrics/* streams/*"
  LINKS hansa_site
  PRIVATE_LINKS absl::time hansa_toml prometheus-cpp::core sodium ZLIB::ZLIB)
