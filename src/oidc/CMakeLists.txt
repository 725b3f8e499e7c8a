# The client of OpenID Connect. Linked by hansa-oidc alone.
pkg_check_modules(OIDC REQUIRED IMPORTED_TARGET libcurl cjose)
hansa_library(hansa_oidc LIGHT
  SOURCES flows.cpp http_client.cpp id_token.cpp
  PRIVATE_LINKS hansa_identity PkgConfig::OIDC ${SODIUM_LIBRARIES})
