# What packs and unpacks bundles of files: used by the command and by the daemon's staging, so nothing of the daemon.
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET GLOBAL libzstd)
pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET GLOBAL libsodium)

# By name, not by file: the command is linked statically, and takes the archives.
hansa_library(hansa_bundle
  SOURCES files.cpp file_time.cpp chunk.cpp beneath.cpp paths.cpp link_rewrite.cpp stream_path.cpp glob.cpp manifest_check.cpp manifest_size.cpp tar.cpp tree_walk.cpp ignore_rules.cpp ignore_files.cpp find_inputs.cpp pack.cpp pack_inputs.cpp unpack.cpp shared_chunks.cpp
    submission_folder.cpp write_back.cpp self_running_files.cpp git_settings.cpp buffer.cpp hash_lanes.cpp
    file_blocks.cpp file_edits.cpp folder_changes.cpp git_index.cpp links_and_holes.cpp open_files.cpp target_folder.cpp
    merge_changes.cpp merge_commit.cpp merge_conflicts.cpp merge_decision.cpp merge_drafts.cpp merge_groups.cpp
    appended_names.cpp unlocked_folders.cpp
    volume_list.cpp volume_pack.cpp volume_walk.cpp
  LINKS hansa_types
  PRIVATE_LINKS ${ZSTD_LIBRARIES} ${SODIUM_LIBRARIES} Threads::Threads)
set_source_files_properties(buffer.cpp PROPERTIES COMPILE_OPTIONS -std=c++2b SKIP_UNITY_BUILD_INCLUSION ON)
# Optimised in every build: else it is a hundred times slower than libsodium.
set_source_files_properties(hash_lanes.cpp PROPERTIES COMPILE_OPTIONS -O2 SKIP_UNITY_BUILD_INCLUSION ON)
