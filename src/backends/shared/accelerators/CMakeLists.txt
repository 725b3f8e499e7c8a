# What the daemon and the wrapper know of accelerators.
hansa_library(hansa_accelerators
  SOURCES built_in.cpp card_access.cpp card_probe.cpp card_reader.cpp cards.cpp cdi_files.cpp cdi_spec.cpp
    survey.cpp tool_output.cpp use_file.cpp vendors.cpp
  LINKS hansa_cards hansa_run_files
  PRIVATE_LINKS yaml)
