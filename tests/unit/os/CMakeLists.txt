hansa_test(replace_file_test SOURCES replace_file_test.cpp ../../support/failing_sync.cpp
  LINKS hansa_types Threads::Threads LABELS unit)
hansa_test(shares_test SOURCES shares_test.cpp shared_resources_test.cpp LINKS hansa_shares LABELS unit)
hansa_test(step_log_test SOURCES step_log_test.cpp LINKS hansa_step_log LABELS unit)
hansa_test(subprocess_test SOURCES subprocess_test.cpp LINKS hansa_subprocess LABELS unit)
hansa_test(tcp_sockets_test SOURCES tcp_sockets_test.cpp LINKS hansa_types LABELS unit)
