# Moves files between sites, and keeps them while somebody needs them.
hansa_library(hansa_staging
  SOURCES
    service.cpp engine.cpp workers.cpp
    store/chunk_index.cpp store/chunk_store.cpp store/chunk_sync.cpp store/disk_sync.cpp store/local_disk.cpp
    store/chunk_owners.cpp store/held_shares.cpp store/manifest_book.cpp
    transfer/chunk_receiver.cpp transfer/chunk_server.cpp transfer/downloads.cpp transfer/progress.cpp transfer/rights.cpp
    inputs/input_fetcher.cpp inputs/input_limits.cpp inputs/submission_reader.cpp inputs/uploads.cpp
    results/earlier_runs.cpp results/handed_on.cpp results/log_lines.cpp results/surplus.cpp results/temporary_home.cpp
    results/collect.cpp results/recollect.cpp results/result_collector.cpp results/result_puller.cpp
    results/deleted_files.cpp results/folder_records.cpp results/submission_folder.cpp results/unmerged_runs.cpp
    checkpoints/checkpoint_folder.cpp checkpoints/checkpoint_inputs.cpp checkpoints/checkpoint_outputs.cpp
    checkpoints/checkpoint_puller.cpp checkpoints/checkpoint_watcher.cpp checkpoints/held_checkpoints.cpp checkpoints/torn_state.cpp
    run_files/earlier_logs.cpp run_files/log_reader.cpp run_files/peer_requests.cpp
    run_files/run_files.cpp run_files/run_folder.cpp run_files/run_stream.cpp
    volumes/disk_space.cpp volumes/user_volumes.cpp volumes/volume_cache.cpp volumes/volume_download.cpp
    volumes/volume_eviction.cpp volumes/volume_fill.cpp volumes/volume_stager.cpp
    volumes/volumes.cpp volumes/folder_uploads.cpp volumes/output_pull.cpp volumes/output_volumes.cpp
    volumes/cached_files.cpp volumes/fill_files.cpp volumes/fill_image.cpp volumes/fill_link.cpp volumes/fill_source.cpp
    volumes/user_links.cpp volumes/volume_relatives.cpp
    workspaces/copy_changes.cpp workspaces/workspace_folder.cpp workspaces/workspace_host.cpp workspaces/workspace_saves.cpp
  LINKS hansa_bundle hansa_event_loop hansa_shares hansa_types
  PRIVATE_LINKS hansa_wire PkgConfig::SODIUM Threads::Threads)
