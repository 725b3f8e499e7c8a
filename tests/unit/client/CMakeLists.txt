hansa_test(client_test
  SOURCES amounts_test.cpp args_test.cpp checkpoint_text_test.cpp formats_test.cpp directives_test.cpp submit_form_test.cpp sbatch_scripts_test.cpp begin_time_test.cpp slurm_words_test.cpp table_test.cpp address_test.cpp patience_test.cpp response_reader_test.cpp times_test.cpp slurm_habits_test.cpp
  LINKS hansa_client LABELS unit)
find_package(OpenSSL REQUIRED)
hansa_test(command_test SOURCES command_test.cpp command_words_test.cpp command_text_test.cpp command_files_test.cpp command_fetch_test.cpp command_tls_test.cpp alias_command_test.cpp LINKS hansa_client hansa_gateway hansa_api_json hansa_wire hansa_bundle hansa_fake_api OpenSSL::Crypto
  LABELS unit TIMEOUT 120 UNWATCHED Command.AQueueOfManyPages*)
target_compile_definitions(command_test PRIVATE HANSA_BINARY="$<TARGET_FILE:hansa>")
add_dependencies(command_test hansa)
