hansa_test(staging_contract_test
  SOURCES inputs_test.cpp outputs_test.cpp checkpoint_test.cpp logs_test.cpp ../../support/failing_sync.cpp run_files_test.cpp
    small_files_test.cpp owners_test.cpp
  LINKS hansa_actors hansa_staging hansa_wire
  LABELS contract)
target_compile_options(staging_contract_test PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)  # GCC 12 mistrusts a variant that it inlined
# Disks that fail, fill up and lose their power. ./dev long plays 1,000 seeds.
hansa_test(staging_faults_test
  SOURCES faults_test.cpp fault_story.cpp ../../support/fault_disk.cpp
  LINKS hansa_actors hansa_staging hansa_wire
  LABELS contract)
