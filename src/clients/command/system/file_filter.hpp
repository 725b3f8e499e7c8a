// FileFilter: decides which files of a compute node may leave with its system, and remembers the others.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

namespace hansa::client {

class FileFilter {
 public:
  enum class Why : std::uint8_t { kept, closed, secret };

  // Keeps back this file or folder, under its name and where its links lead.
  void keep(const std::string& path);
  // Keeps back what a path with the shell's wildcards names. Returns false if that is nothing.
  bool keep_matching(const std::string& pattern);
  // The files in this folder are searched for passwords, as those in /etc are.
  void search(const std::string& folder) { searched_.insert(folder); }

  // The folders above `path` must have passed. A link always passes, unless it is kept.
  bool passes(const std::string& path);
  // Also checks the folders above `path`, which must have no links.
  bool passes_whole(const std::string& path);

  const std::map<std::string, Why>& left_out() const { return left_out_; }

 private:
  bool is_secret(const std::string& file) const;

  std::set<std::string> searched_{"/var", "/usr/local/bin", "/usr/local/sbin"};
  std::map<std::string, Why> left_out_;
};

}  // namespace hansa::client
