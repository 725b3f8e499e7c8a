# toml++ is compiled here once for all programs. A static program can't use the shared library, and that library's
# parser relies on assertions that some wrong texts break.
pkg_check_modules(TOMLPLUSPLUS REQUIRED tomlplusplus)
hansa_library(hansa_toml LIGHT SOURCES library.cpp parse_toml.cpp LINKS hansa_types)
set_target_properties(hansa_toml PROPERTIES UNITY_BUILD OFF)
target_include_directories(hansa_toml SYSTEM PUBLIC ${TOMLPLUSPLUS_INCLUDE_DIRS})
target_compile_definitions(hansa_toml PUBLIC TOML_HEADER_ONLY=0)
