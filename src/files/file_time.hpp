// When files were modified, as manifests carry it: nanoseconds since 1970.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <optional>
#include <string>

namespace hansa::staging {

// Nothing for a time outside of the years 1677 to 2262, which 64 bits can't hold.
std::optional<std::int64_t> modified_ns(const struct stat& facts);

// Nothing changes when the time is unknown, or when the file system keeps no times: the content counts more.
void set_modified(int file, std::optional<std::int64_t> ns);
// Of a link itself.
void set_link_modified(int folder, const std::string& name, std::optional<std::int64_t> ns);

}  // namespace hansa::staging
