# The wrapper of a run links no more of this layer, so that it starts in a millisecond.
pkg_check_modules(ABSL_STRINGS REQUIRED absl_strings)  # by their short names, for the static programs
hansa_library(hansa_essentials
  UNITS "types/reason* types/stated_reason types/old_sentence* types/mount_path types/cards types/option_texts
    os/subprocess text/*"
  SOURCES ${HANSA_GENERATED}/messages/table.cpp
  PRIVATE_LINKS ${ABSL_STRINGS_LIBRARIES})

hansa_library(hansa_types UNITS "types/* os/step_log" LINKS hansa_essentials)

hansa_library(hansa_base UNITS "os/* keys/*" LINKS hansa_wire Threads::Threads PRIVATE_LINKS sodium)

find_package(spdlog REQUIRED)
hansa_library(hansa_log LIGHT UNITS "log/*" LINKS hansa_types PRIVATE_LINKS spdlog::spdlog)

# toml++ is compiled here once for all programs. A static program can't use the shared library, and that library's
# parser relies on assertions that some wrong texts break.
pkg_check_modules(TOMLPLUSPLUS REQUIRED tomlplusplus)
hansa_library(hansa_toml LIGHT UNITS "toml/*" LINKS hansa_types)
target_include_directories(hansa_toml SYSTEM PUBLIC ${TOMLPLUSPLUS_INCLUDE_DIRS})
target_compile_definitions(hansa_toml PUBLIC TOML_HEADER_ONLY=0)
