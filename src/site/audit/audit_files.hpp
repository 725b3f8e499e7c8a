// AuditFile: the last file of the audit log, which is written to.
//
// Lines are whole or not there: what a crash left of a line is cut off at the next start, and a write or a sync that
// failed is taken back, so that the next one can follow. Used by one thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "hansa/types/result.hpp"
#include "src/base/os/fd.hpp"
#include "src/site/audit/audit_line.hpp"

namespace hansa::audit {

class AuditFile {
 public:
  AuditFile() = default;

  // Takes up the folder's last file, or begins one if that is rotated or there is none. `next` is where the next line
  // stands.
  static Result<AuditFile> open(const std::string& folder, Link& next, std::uint64_t& torn_bytes);
  // Begins the file whose first line will be `first_line`.
  static Result<AuditFile> begin(const std::string& folder, std::uint64_t first_line);

  // Returns once they are on disk. After an error the file is as before, and the same lines may be appended again.
  Status append(std::string_view lines);
  std::uint64_t size() const { return size_; }
  const std::string& path() const { return path_; }
  // False once another program has renamed, removed, replaced or truncated it.
  bool is_in_place() const;

 private:
  AuditFile(Fd fd, std::string path, std::uint64_t size) : fd_(std::move(fd)), path_(std::move(path)), size_(size) {}
  Status take_up(Link& next, std::uint64_t& torn_bytes);

  Fd fd_;
  std::string path_;
  std::uint64_t size_ = 0;
};

}  // namespace hansa::audit
