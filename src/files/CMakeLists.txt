hansa_library(hansa_files
  SOURCES hash_lanes.cpp
  UNITS "* inputs/* volumes/*" "merge/* mounts/* images/*"
  LINKS hansa_types
  PRIVATE_LINKS zstd sodium utf8proc Threads::Threads)
# Optimised in every build: else it is a hundred times slower than libsodium.
set_source_files_properties(hash_lanes.cpp PROPERTIES COMPILE_OPTIONS -O2 SKIP_PRECOMPILE_HEADERS ON)
