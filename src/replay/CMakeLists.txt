# `hansa simulate`: job traces replayed on simulated sites.
find_package(fmt REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(ZLIB REQUIRED)
hansa_library(hansa_replay
  SOURCES records.cpp read_jobs.cpp read_sites.cpp scenario.cpp replay.cpp figures.cpp job_table.cpp report.cpp command.cpp
  LINKS hansa_config nlohmann_json::nlohmann_json
  PRIVATE_LINKS hansa_client_http hansa_placement hansa_simulation fmt::fmt ZLIB::ZLIB Threads::Threads)
