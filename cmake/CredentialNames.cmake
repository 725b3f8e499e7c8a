# Writes the list of credentials' names for C++ and for the page.
set(credential_names_file ${CMAKE_SOURCE_DIR}/src/python/hansa/credential_names.txt)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${credential_names_file})
file(STRINGS ${credential_names_file} credential_names REGEX "^[^#]")
list(JOIN credential_names "\", \"" credential_names)
file(CONFIGURE OUTPUT ${HANSA_GENERATED}/credential_names.inc CONTENT "\"${credential_names}\"\n")
file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/web/generated/credential_names.ts
  CONTENT "export const credentialNames = [\"${credential_names}\"];\n")
