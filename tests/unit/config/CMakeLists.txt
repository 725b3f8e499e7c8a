hansa_test(config_test
  SOURCES load_test.cpp as_people_write_test.cpp sample_test.cpp peers_test.cpp init_test.cpp policy_file_test.cpp policy_money_test.cpp policy_bandwidth_test.cpp policy_zone_test.cpp toml_test.cpp disk_limits_test.cpp
  LINKS hansa_config hansa_toml LABELS unit)
