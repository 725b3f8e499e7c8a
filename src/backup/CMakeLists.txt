hansa_library(hansa_backup_names LIGHT SOURCES backup_names.cpp LINKS hansa_types)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/docs/api/openapi.json)
execute_process(COMMAND python3 ${CMAKE_SOURCE_DIR}/docs/routes.py states OUTPUT_VARIABLE STATE_TABLE COMMAND_ERROR_IS_FATAL ANY)
configure_file(state_kinds.cpp.in ${CMAKE_CURRENT_BINARY_DIR}/state_kinds.cpp @ONLY)
hansa_library(hansa_backup LIGHT SOURCES ${CMAKE_CURRENT_BINARY_DIR}/state_kinds.cpp site_backup.cpp backup_folder.cpp bulk_files.cpp checksum.cpp template_files.cpp
  LINKS hansa_types hansa_backup_names
  PRIVATE_LINKS hansa_config hansa_history_store hansa_identity hansa_images hansa_staging hansa_store hansa_platform_store hansa_toml hansa_wire)
