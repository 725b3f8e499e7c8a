# The client of OpenID Connect. Linked by hansa-oidc alone.
pkg_check_modules(OIDC REQUIRED IMPORTED_TARGET libcurl cjose)
hansa_library(hansa_oidc LIGHT UNITS "oidc/*" PRIVATE_LINKS hansa_base PkgConfig::OIDC sodium)

hansa_library(hansa_platform LIGHT
  UNITS "changes/* mail/* orgs/* sign_in/* storage/* tokens/*" "*/*"
  LINKS hansa_site
  PRIVATE_LINKS hansa_toml sodium utf8proc)
hansa_embed_text(dev_machines/run_machine.sh)
