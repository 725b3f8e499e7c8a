# Moves files between sites, and keeps them while somebody needs them.
hansa_library(hansa_staging
  SOURCES store/local_disk.cpp store/chunk_index.cpp store/chunk_store.cpp store/chunk_sync.cpp store/manifest_book.cpp transfer/downloads.cpp worker_pool.cpp event_loop.cpp store/disk_sync.cpp run_files/run_stream.cpp
    results/collect.cpp results/recollect.cpp transfer/rights.cpp run_files/log_reader.cpp run_files/run_folder.cpp run_files/run_files.cpp engine.cpp engine_checkpoint.cpp engine_watch.cpp checkpoints/checkpoint_folder.cpp checkpoints/checkpoint_inputs.cpp checkpoints/held_checkpoints.cpp engine_folder.cpp engine_inputs.cpp engine_outputs.cpp engine_chunks.cpp service.cpp
  LINKS hansa_bundle hansa_types
  PRIVATE_LINKS hansa_wire PkgConfig::SODIUM Threads::Threads)
