add_subdirectory(toml)
find_package(absl REQUIRED)
hansa_library(hansa_config LIGHT
  SOURCES addresses.cpp units.cpp peers.cpp pools.cpp datasets.cpp setting.cpp settings.cpp settings_backends.cpp settings_images.cpp settings_tuning.cpp
    settings_limits.cpp load.cpp check.cpp sample.cpp init.cpp policy_file.cpp policy_images.cpp time_zone.cpp policy_keys.cpp policy_sample.cpp advice.cpp
    disk_limits.cpp policy_money.cpp policy_weights.cpp settings_billing.cpp settings_backup.cpp settings_platform.cpp
    inventory.cpp known_names.cpp policy_advice.cpp policy_verdict.cpp
  LINKS hansa_types hansa_backends hansa_identity hansa_policy hansa_proxy
  PRIVATE_LINKS hansa_toml hansa_placement absl::time)
