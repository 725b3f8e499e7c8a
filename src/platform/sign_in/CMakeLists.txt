hansa_library(hansa_platform_sign_in LIGHT
  SOURCES credentials.cpp provider.cpp
  LINKS hansa_types hansa_platform_store hansa_shares
  PRIVATE_LINKS hansa_identity hansa_subprocess)
