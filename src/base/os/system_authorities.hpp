#pragma once

#include <unistd.h>

#include <cstdlib>

namespace hansa {

// The file of CA certificates that this machine trusts. The OpenSSL in Hansa's release knows only Debian's path for it.
inline const char* system_authorities() {
  if (const char* chosen = std::getenv("SSL_CERT_FILE")) return chosen;
  constexpr const char* debian = "/etc/ssl/certs/ca-certificates.crt";
  constexpr const char* files[] = {debian,
                                   "/etc/pki/tls/certs/ca-bundle.crt",                   // Red Hat, openEuler, Kylin
                                   "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // Fedora
                                   "/etc/ssl/ca-bundle.pem"};                            // SUSE
  for (const char* file : files) {
    if (::access(file, R_OK) == 0) return file;
  }
  return debian;
}

}  // namespace hansa
