if(NOT HANSA_PAGE)
  file(CONFIGURE OUTPUT no_page.cpp CONTENT "#include \"src/clients/web/page_files.hpp\"
std::map<std::string_view, std::string_view> hansa::page_files() { return {}; }\n")
  hansa_library(hansa_web SOURCES ${CMAKE_CURRENT_BINARY_DIR}/no_page.cpp)
  return()
endif()

# The page is built in a copy of this folder: npm writes beside its sources.
file(GLOB page_sources CONFIGURE_DEPENDS *.* parts/* screens/* styles/* texts/*)
set(page ${CMAKE_BINARY_DIR}/web)
set(here ${CMAKE_CURRENT_SOURCE_DIR})
file(MAKE_DIRECTORY ${page})
add_custom_command(OUTPUT ${page}/node_modules/.package-lock.json
  COMMAND ${CMAKE_COMMAND} -E copy ${here}/package.json ${here}/package-lock.json ${here}/.npmrc .
  COMMAND npm ci --loglevel=error --include=dev
  DEPENDS ${here}/package-lock.json
  WORKING_DIRECTORY ${page})
set(openapi ${CMAKE_SOURCE_DIR}/docs/api/openapi.json)
add_custom_command(OUTPUT ${page}/generated/openapi.d.ts
  COMMAND node_modules/.bin/openapi-typescript ${openapi} --default-non-nullable=false -o generated/openapi.d.ts
  DEPENDS ${openapi} ${page}/node_modules/.package-lock.json
  WORKING_DIRECTORY ${page})
add_custom_command(OUTPUT ${page}/page_files.cpp
  COMMAND rm -rf *.ts *.tsx parts screens styles texts  # a copy that has lost its source could hide another
  COMMAND ${CMAKE_COMMAND} -E copy_directory ${here} .
  COMMAND npm run --silent build
  COMMAND ${CMAKE_COMMAND} -P embed.cmake
  DEPENDS ${page_sources} ${page}/generated/reasons.ts ${page}/generated/remarks.ts ${page}/generated/openapi.d.ts
    ${page}/generated/credential_names.ts
  WORKING_DIRECTORY ${page})
hansa_library(hansa_web SOURCES ${page}/page_files.cpp)
target_compile_options(hansa_web PRIVATE -Wno-overlength-strings)
set_target_properties(hansa_web PROPERTIES EXCLUDE_FROM_ALL ON)
