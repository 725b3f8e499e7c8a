find_package(nlohmann_json REQUIRED)
find_package(ZLIB REQUIRED)
hansa_library(hansa_audit LIGHT
  SOURCES audit_files.cpp audit_folder.cpp audit_line.cpp audit_log.cpp audit_verify.cpp repeats.cpp seal.cpp
  LINKS hansa_types hansa_identity
  PRIVATE_LINKS nlohmann_json::nlohmann_json PkgConfig::SODIUM Threads::Threads ZLIB::ZLIB)
