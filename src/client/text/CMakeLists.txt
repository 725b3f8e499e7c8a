hansa_library(hansa_client_text LIGHT
  SOURCES amounts.cpp json_report.cpp language.cpp listed_period.cpp offer_text.cpp output.cpp table.cpp text_width.cpp times.cpp
  LINKS hansa_job_description
  PRIVATE_LINKS utf8proc)

# A marked text without a translation fails the build, and so does a translation that no source uses.
find_program(XGETTEXT xgettext REQUIRED)
find_program(MSGCMP msgcmp REQUIRED)
file(GLOB_RECURSE sources_with_texts CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/src/*.[ch]pp ${CMAKE_SOURCE_DIR}/protocol/*.cpp)
set(chinese ${CMAKE_CURRENT_SOURCE_DIR}/chinese.po)
add_custom_command(OUTPUT chinese.checked BYPRODUCTS chinese.inc hansa.pot
  COMMAND ${XGETTEXT} --c++ --from-code=UTF-8 --keyword --keyword=tr --keyword=N_ --output=hansa.pot ${sources_with_texts}
  COMMAND ${MSGCMP} --no-fuzzy-matching ${chinese} hansa.pot
  COMMAND ${MSGCMP} --no-fuzzy-matching --use-untranslated --use-fuzzy hansa.pot ${chinese}
  COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/catalogue.py ${chinese} chinese.checked
  COMMAND ${CMAKE_COMMAND} -E copy_if_different chinese.checked chinese.inc
  DEPENDS catalogue.py chinese.po ${sources_with_texts}
  COMMENT "Checking chinese.po against the marked texts")
add_custom_target(translations DEPENDS chinese.checked)
add_dependencies(hansa_client_text translations)
target_include_directories(hansa_client_text PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
