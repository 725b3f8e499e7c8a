hansa_library(hansa_client_text LIGHT
  SOURCES amounts.cpp language.cpp output.cpp table.cpp text_width.cpp times.cpp
  LINKS hansa_job_description
  PRIVATE_LINKS utf8proc)

file(GLOB_RECURSE sources_with_texts ../*.?pp ../../job_description/*.?pp)
add_custom_command(OUTPUT chinese.checked BYPRODUCTS chinese.inc
  COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/texts.py ${CMAKE_CURRENT_SOURCE_DIR}/chinese.po chinese.checked
  COMMAND ${CMAKE_COMMAND} -E copy_if_different chinese.checked chinese.inc
  DEPENDS texts.py chinese.po ${sources_with_texts})
add_custom_target(translations DEPENDS chinese.checked)
add_dependencies(hansa_client_text translations)
target_include_directories(hansa_client_text PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
