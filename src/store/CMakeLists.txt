find_package(SQLite3 REQUIRED)
hansa_library(hansa_store
  SOURCES sqlite.cpp backup_file.cpp charge_queries.cpp charge_writer.cpp folder_lock.cpp journal_copy.cpp journal_file.cpp journal_place.cpp log_check.cpp log_mark.cpp schema.cpp record_writer.cpp state_loader.cpp payload_readers.cpp
          sqlite_store.cpp
  LINKS hansa_types
  PRIVATE_LINKS hansa_charges hansa_copies hansa_wire SQLite::SQLite3 Threads::Threads)
