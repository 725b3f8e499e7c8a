// When files were modified, as manifests carry it: nanoseconds since 1970.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <optional>
#include <string>

namespace hansa::staging {

// Returns nullopt for a time outside the years 1677 to 2262, which 64 bits can't hold.
std::optional<std::int64_t> modified_ns(const struct stat& facts);

// Both setters skip an unknown time and ignore errors: a file's content matters more than its time.
void set_modified(int file, std::optional<std::int64_t> ns);
void set_link_modified(int folder, const std::string& name, std::optional<std::int64_t> ns);

}  // namespace hansa::staging
