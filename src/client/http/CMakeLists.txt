hansa_library(hansa_client_http LIGHT
  SOURCES connections.cpp daemon.cpp logins.cpp outgoing_text.cpp patience.cpp problem.cpp response_reader.cpp
  LINKS hansa_client_text hansa_subprocess)

# Linked by hansa-tls alone.
find_package(OpenSSL REQUIRED)
hansa_library(hansa_tls_pipe SOURCES tls_pipe.cpp LINKS hansa_types PRIVATE_LINKS OpenSSL::SSL)
