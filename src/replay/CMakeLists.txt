# `hansa simulate`: job traces replayed on simulated sites.
find_package(fmt REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(ZLIB REQUIRED)
hansa_library(hansa_replay
  SOURCES text_file.cpp records.cpp numbers.cpp times.cpp trace.cpp read_jobs.cpp read_job_columns.cpp read_sites.cpp read_sinfo.cpp
    read_matrix.cpp read_scenario.cpp scenario.cpp assumptions.cpp requests.cpp files.cpp replay.cpp
    summary.cpp figures.cpp accounts.cpp lending.cpp job_table.cpp report.cpp command.cpp history_recording.cpp
  LINKS hansa_config nlohmann_json::nlohmann_json
  PRIVATE_LINKS hansa_api_json hansa_client_http hansa_history_store hansa_placement hansa_simulation fmt::fmt hansa_toml ZLIB::ZLIB Threads::Threads)
