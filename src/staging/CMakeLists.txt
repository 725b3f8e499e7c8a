# Moves files between sites, and keeps them while somebody needs them.
hansa_library(hansa_staging
  SOURCES local_disk.cpp chunk_index.cpp chunk_store.cpp chunk_sync.cpp manifest_book.cpp downloads.cpp worker_pool.cpp event_loop.cpp disk_sync.cpp run_stream.cpp
    collect.cpp recollect.cpp rights.cpp log_reader.cpp run_folder.cpp run_files.cpp engine.cpp engine_checkpoint.cpp engine_watch.cpp checkpoint_folder.cpp checkpoint_inputs.cpp held_checkpoints.cpp engine_folder.cpp engine_inputs.cpp engine_outputs.cpp engine_chunks.cpp service.cpp
  LINKS hansa_bundle hansa_types
  PRIVATE_LINKS hansa_wire PkgConfig::SODIUM Threads::Threads)
