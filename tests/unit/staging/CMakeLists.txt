find_package(rapidcheck REQUIRED)
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET GLOBAL libzstd)
hansa_test(bundle_test
  SOURCES chunk_test.cpp glob_test.cpp manifest_check_test.cpp pack_test.cpp unpack_test.cpp round_trip_test.cpp
    stream_path_test.cpp ignore_rules_test.cpp find_inputs_test.cpp file_time_test.cpp link_rewrite_test.cpp
    merge_test.cpp write_back_test.cpp self_running_files_test.cpp read_at_test.cpp hash_lanes_test.cpp holes_test.cpp
  LINKS hansa_bundle rapidcheck PkgConfig::ZSTD
  LABELS unit SCALE WriteBack.KilledAtAnyMoment*)
hansa_test(staging_test
  SOURCES checkpoint_folder_test.cpp collect_test.cpp chunk_store_test.cpp downloads_test.cpp fresh_chunks_test.cpp manifest_size_test.cpp
    operations_test.cpp chunk_server_test.cpp input_fetcher_test.cpp submission_reader_test.cpp result_collector_test.cpp
    result_puller_test.cpp checkpoint_watcher_test.cpp checkpoint_puller_test.cpp uploads_test.cpp torn_state_test.cpp
    handed_on_test.cpp room_wait_test.cpp
  LINKS hansa_staging hansa_wire
  LABELS unit)
hansa_test(volumes_test SOURCES volumes_test.cpp volume_versions_test.cpp volume_link_test.cpp LINKS hansa_staging LABELS unit)
