# What packs and unpacks bundles of files: used by the command and by the daemon's staging, so nothing of the daemon.
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET GLOBAL libzstd)
pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET GLOBAL libsodium)

# By name, not by file: the command is linked statically, and takes the archives.
hansa_library(hansa_bundle
  SOURCES files.cpp file_time.cpp chunk.cpp beneath.cpp paths.cpp inputs/link_rewrite.cpp stream_path.cpp glob.cpp
    manifest_check.cpp manifest_size.cpp tar.cpp tree_walk.cpp inputs/ignore_rules.cpp inputs/ignore_files.cpp
    inputs/ignored_output.cpp inputs/credentials.cpp
    inputs/find_inputs.cpp pack.cpp inputs/pack_inputs.cpp unpack.cpp shared_chunks.cpp inputs/submission_folder.cpp
    merge/write_back.cpp merge/self_running_files.cpp merge/git_settings.cpp buffer.cpp hash_lanes.cpp
    merge/file_blocks.cpp merge/file_edits.cpp folder_changes.cpp merge/git_index.cpp merge/tool_settings.cpp links_and_holes.cpp
    merge/open_files.cpp merge/target_folder.cpp merge/merge_changes.cpp merge/merge_commit.cpp
    merge/merge_conflicts.cpp merge/merge_decision.cpp merge/merge_drafts.cpp merge/merge_groups.cpp
    inputs/appended_names.cpp merge/unlocked_folders.cpp volumes/volume_list.cpp volumes/volume_pack.cpp
    volumes/volume_walk.cpp volumes/volume_layout.cpp volumes/volume_link.cpp volumes/rclone_bucket.cpp
    volumes/known_chunks.cpp mounts/mount_files.cpp mounts/mount_layout.cpp mounts/mount_merge.cpp
    mounts/unmerged_results.cpp
  LINKS hansa_types
  PRIVATE_LINKS ${ZSTD_LIBRARIES} ${SODIUM_LIBRARIES} utf8proc Threads::Threads)
set_source_files_properties(buffer.cpp PROPERTIES COMPILE_OPTIONS -std=c++2b SKIP_UNITY_BUILD_INCLUSION ON
  SKIP_PRECOMPILE_HEADERS ON)
# Optimised in every build: else it is a hundred times slower than libsodium.
set_source_files_properties(hash_lanes.cpp PROPERTIES COMPILE_OPTIONS -O2 SKIP_UNITY_BUILD_INCLUSION ON
  SKIP_PRECOMPILE_HEADERS ON)
