// The files that `hansa simulate` reads, and how large they may be.
#pragma once

#include <cstddef>
#include <stdexcept>
#include <string>

namespace hansa::replay {

// A mistake in the user's input. Its message is one sentence that names the file and the line, or the option.
struct BadInput : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct TextFile {
  std::string name;
  std::string text;

  char first_mark() const;  // the first character that is not white space
};

// A list of jobs may have 1 GiB, a table of sites or links 64 MiB, and a policy 1 MiB, each after unpacking.
enum class FileOf { jobs, sites, policy };

// Also reads gzip and UTF-16. Unless the file is JSON, it may have at most 20 million lines of 1 MiB each.
TextFile read_text_file(const std::string& path, FileOf kind);

}  // namespace hansa::replay
