# Linked by hansa-tls alone.
hansa_library(hansa_tls_pipe UNITS "http/tls_pipe" LINKS hansa_types PRIVATE_LINKS OpenSSL::SSL)

# No HTTP library, no configuration, threads for large uploads alone: the command must start fast.
# hansa-init and hansa-simulate need only the first unit.
hansa_library(hansa_command LIGHT
  UNITS "text/* http/*" "* shared/* jobs/* files/* reach/*" "submit/* watch/* check/*" "system/*" "slurm/* slurm/*/*" "billing/*" "verbs/*"
  LINKS hansa_api
  PRIVATE_LINKS hansa_node hansa_toml utf8proc)
target_compile_definitions(hansa_command PRIVATE HANSA_VERSION="${PROJECT_VERSION}")

# The Python client starts sshd with the same script.
hansa_embed_text(../../python/hansa/start_sshd.sh)

# A marked text without a translation fails the build, and so does a translation that no source uses.
find_program(XGETTEXT xgettext REQUIRED)
find_program(MSGCMP msgcmp REQUIRED)
file(GLOB_RECURSE sources_with_texts CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/src/*.[ch]pp ${CMAKE_SOURCE_DIR}/protocol/*.cpp)
set(chinese ${CMAKE_CURRENT_SOURCE_DIR}/text/chinese.po)
add_custom_command(OUTPUT chinese.checked BYPRODUCTS chinese.inc hansa.pot
  COMMAND ${XGETTEXT} --c++ --from-code=UTF-8 --keyword --keyword=tr --keyword=N_ --output=hansa.pot ${sources_with_texts}
  COMMAND ${MSGCMP} --no-fuzzy-matching ${chinese} hansa.pot
  COMMAND ${MSGCMP} --no-fuzzy-matching --use-untranslated --use-fuzzy hansa.pot ${chinese}
  COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/text/catalogue.py ${chinese} chinese.checked
  COMMAND ${CMAKE_COMMAND} -E copy_if_different chinese.checked chinese.inc
  DEPENDS text/catalogue.py ${chinese} ${sources_with_texts}
  COMMENT "Checking chinese.po against the marked texts")
add_custom_target(translations DEPENDS chinese.checked)
add_dependencies(hansa_command translations)
target_include_directories(hansa_command PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
