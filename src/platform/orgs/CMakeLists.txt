hansa_library(hansa_platform_orgs LIGHT
  SOURCES directory.cpp links.cpp organisations.cpp people.cpp similar_names.cpp
  LINKS hansa_types hansa_platform_store
  PRIVATE_LINKS hansa_identity utf8proc)
