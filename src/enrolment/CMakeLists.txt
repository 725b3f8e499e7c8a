pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)
hansa_library(hansa_enrolment LIGHT
  SOURCES invitation_text.cpp sealed.cpp enrolment_server.cpp enrolment_client.cpp
  LINKS hansa_types hansa_proxy
  PRIVATE_LINKS hansa_identity hansa_config hansa_wire hansa_telemetry PkgConfig::SODIUM)
set_target_properties(hansa_enrolment PROPERTIES UNITY_BUILD OFF)  # the server's parts are known to one source alone
