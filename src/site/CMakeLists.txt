# What only a running daemon needs. The first library has the parts that compute little.
find_package(prometheus-cpp REQUIRED)
hansa_library(hansa_site_services LIGHT
  SOURCES enrolment/enrolment_server.cpp  # alone, because its class has members of types that are private to the file
  UNITS "enrolment/* local_users/* metrics/* streams/* backup/backup_schedule backup/journal_at_start
    config/active_policy config/config_changes config/preflight config/site_watch config/verdict"
  LINKS hansa_site
  PRIVATE_LINKS prometheus-cpp::core sodium)
hansa_library(hansa_site
  UNITS
    "transport/* staging/transfer/bulk_lane"
    "centre/*"
    "requests/* systems/* backup/peer_copies/* backup/peer_copies/*/* history/metrics history/period history/re* history/spending"
  LINKS hansa_log hansa_site_config hansa_site_services
  PRIVATE_LINKS PkgConfig::ZMQ sodium)

# What hansa-init and hansa-simulate need too. They run on users' machines, which have no ZeroMQ, spdlog or Prometheus.
hansa_library(hansa_site_state
  UNITS "store/* history/*" "staging/* staging/store/* staging/transfer/* staging/inputs/* staging/results/*" "staging/*/*"
  LINKS hansa_api hansa_bills hansa_protocol
  PRIVATE_LINKS SQLite3::SQLite3 sodium)

set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/docs/api/openapi.json)
execute_process(COMMAND python3 ${CMAKE_SOURCE_DIR}/docs/routes.py states OUTPUT_VARIABLE STATE_TABLE COMMAND_ERROR_IS_FATAL ANY)
configure_file(backup/state_kinds.cpp.in state_kinds.cpp @ONLY)
hansa_library(hansa_site_config LIGHT
  UNITS "config/* audit/* backup/* ${CMAKE_CURRENT_BINARY_DIR}/state_kinds"
  LINKS hansa_backends hansa_scheduling hansa_site_state
  PRIVATE_LINKS absl::time hansa_toml sodium ZLIB::ZLIB)
