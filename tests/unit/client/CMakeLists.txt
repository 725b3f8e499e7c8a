hansa_test(client_test
  SOURCES text/amounts_test.cpp jobs/checkpoint_text_test.cpp slurm/slurm_words_test.cpp text/table_test.cpp http/address_test.cpp http/patience_test.cpp http/response_reader_test.cpp text/times_test.cpp text/listed_period_test.cpp slurm/slurm_habits_test.cpp verbs/help_test.cpp verbs/verb_habits_test.cpp files/bucket_key_test.cpp watch/strace_log_test.cpp
  LINKS hansa_client LABELS unit)
find_package(OpenSSL REQUIRED)
hansa_test(command_test SOURCES verbs/command_test.cpp verbs/command_words_test.cpp verbs/command_help_test.cpp verbs/command_text_test.cpp files/command_files_test.cpp files/command_fetch_test.cpp http/command_tls_test.cpp slurm/alias_command_test.cpp LINKS hansa_client hansa_gateway hansa_api_json hansa_wire hansa_bundle hansa_fake_api OpenSSL::Crypto
  LABELS unit SCALE Command.AQueueOfManyPages*)
target_compile_definitions(command_test PRIVATE HANSA_BINARY="$<TARGET_FILE:hansa>")
add_dependencies(command_test hansa hansa-tls hansa-top hansa-simulate)
