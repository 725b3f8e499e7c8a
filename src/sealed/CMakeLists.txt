find_package(nlohmann_json REQUIRED)
hansa_library(hansa_sealed_records LIGHT SOURCES records/changes.cpp LINKS hansa_types PRIVATE_LINKS nlohmann_json::nlohmann_json)
hansa_library(hansa_sealed SOURCES dataset_changes.cpp revocations.cpp sealed_changes.cpp trust_changes.cpp LINKS hansa_sealed_records hansa_shares)
