find_package(fmt REQUIRED)
hansa_library(hansa_simulation UNITS "engine/*" LINKS hansa_protocol hansa_scheduling)
hansa_library(hansa_replay LIGHT
  UNITS "replay/*"
  LINKS hansa_site_config
  PRIVATE_LINKS hansa_command hansa_simulation hansa_toml fmt::fmt ZLIB::ZLIB)
