// The recordings of tests/golden that belong together: v4.sql, and the earlier ones v4.1.sql, v4.2.sql, …
#pragma once

#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <string>

namespace hansa::test {

// The text of `newest` and of each earlier recording beside it, by file name.
inline std::map<std::string, std::string> with_earlier_recordings(const std::filesystem::path& newest) {
  std::map<std::string, std::string> texts;
  for (const auto& entry : std::filesystem::directory_iterator(newest.parent_path())) {
    const auto name = entry.path().filename().string();
    if (!name.starts_with(newest.stem().string() + ".")) continue;
    std::ifstream in(entry.path());
    texts[name] = {std::istreambuf_iterator<char>(in), {}};
  }
  return texts;
}

}  // namespace hansa::test
