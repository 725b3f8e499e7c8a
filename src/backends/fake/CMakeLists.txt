hansa_library(hansa_backend_fake LIGHT
  SOURCES fake_backend.cpp fake_commands.cpp fake_machine.cpp fake_run.cpp fake_script.cpp
  LINKS hansa_runs
  PRIVATE_LINKS hansa_wire)
