# The file that describes the API is part of the program that it describes, and the source of its table of routes.
set(OPENAPI_FILE ${CMAKE_SOURCE_DIR}/docs/api/openapi.json)
set(ROUTES_SCRIPT ${CMAKE_SOURCE_DIR}/docs/routes.py)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${OPENAPI_FILE} ${ROUTES_SCRIPT})
execute_process(COMMAND python3 ${ROUTES_SCRIPT} OUTPUT_VARIABLE ROUTE_TABLE COMMAND_ERROR_IS_FATAL ANY)
file(READ ${HANSA_GENERATED}/openapi.json OPENAPI_TEXT)  # with the codes of src/base/messages
configure_file(routing/openapi.cpp.in openapi.cpp @ONLY)

# Only the first unit compiles Boost.Beast.
find_package(Boost REQUIRED)
hansa_library(hansa_gateway
  SOURCES ${CMAKE_CURRENT_BINARY_DIR}/openapi.cpp
  UNITS "* apps/* http/* serving/* jobs/stream_socket" "callers/* files/* jobs/* routing/*" "*/*"
  LINKS hansa_platform
  PRIVATE_LINKS Boost::headers OpenSSL::SSL sodium ZLIB::ZLIB)
