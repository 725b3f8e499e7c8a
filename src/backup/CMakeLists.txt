hansa_library(hansa_backup_names LIGHT SOURCES backup_names.cpp LINKS hansa_types)
hansa_library(hansa_backup LIGHT SOURCES site_backup.cpp backup_folder.cpp bulk_files.cpp checksum.cpp template_files.cpp
  LINKS hansa_types hansa_backup_names
  PRIVATE_LINKS hansa_config hansa_identity hansa_images hansa_staging hansa_store hansa_platform_store hansa_toml hansa_wire)
