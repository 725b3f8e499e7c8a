// The settings of a repository that a job made: what is kept of them is harmless as a whole.
#include "src/files/merge/git_settings.hpp"

#include <cstdint>
#include <cstdlib>
#include <string>

#include "src/files/merge/git_index.hpp"
#include "src/files/merge/self_running_files.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace hansa::staging;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto kept = harmless_git_settings(text);
  const auto again = harmless_git_settings(kept.text);
  if (again.text != kept.text || again.lines_left_out != 0) std::abort();
  points_inside("a/.git", text);
  const auto index = std::string("DIRC\0\0\0\2\0\0\0", 11).append(text);
  stage_the_same(index, index);
  return 0;
}
