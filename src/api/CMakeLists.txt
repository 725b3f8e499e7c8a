# The API's words in JSON: read and written by the gateway and by the command, without HTTP.
find_package(nlohmann_json REQUIRED)
hansa_library(hansa_api_json
  SOURCES csv.cpp csv_reader.cpp json_common.cpp json_cost.cpp file_time_text.cpp json_manifest.cpp json_run_files.cpp json_job.cpp json_jobs.cpp json_sites.cpp json_trust.cpp json_volume.cpp json_wishes.cpp
    job_completion.cpp job_remarks.cpp secret_variables.cpp json_mounts.cpp json_script.cpp json_service.cpp json_use.cpp json_variants.cpp travel_wish.cpp
  LINKS hansa_types nlohmann_json::nlohmann_json
  PRIVATE_LINKS ${SODIUM_LIBRARIES})  # by name, not by path: the command links it statically
