find_package(SQLite3 REQUIRED)
hansa_library(hansa_platform_store LIGHT
  SOURCES platform_store.cpp
  LINKS hansa_types hansa_store
  PRIVATE_LINKS SQLite::SQLite3)
