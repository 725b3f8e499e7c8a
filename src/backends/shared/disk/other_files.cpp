#include "src/backends/shared/disk/other_files.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "src/backends/shared/disk/sweeper.hpp"
#include "src/files/files.hpp"
#include "src/files/glob.hpp"

namespace hansa {
namespace {

using staging::Glob;

// A path through the folder's descriptor, so that no job can swap a parent folder for a symbolic link meanwhile.
std::string name_in(int folder, const std::string& name) {
  return "/proc/self/fd/" + std::to_string(folder) + "/" + name;
}

void visit(int folder, const std::string& path, const std::vector<Glob>& results) {
  const auto any = [&](auto says_yes) { return std::any_of(results.begin(), results.end(), says_yes); };
  for (const auto& name : staging::names_in(folder)) {
    const auto here = path.empty() ? name : path + '/' + name;
    if (any([&](const Glob& glob) { return glob.matches(here); })) continue;
    if (any([&](const Glob& glob) { return glob.may_match_beneath(here); })) {
      const Fd below(::openat(folder, name.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
      if (below.valid()) visit(below.get(), here, results);
      if (below.valid() || (errno != ENOTDIR && errno != ELOOP)) continue;
    }
    delete_folder(name_in(folder, name));
  }
}

}  // namespace

void delete_all_but(const std::string& work_folder, const std::vector<std::string>& results) {
  std::vector<Glob> globs;
  for (const auto& pattern : results) {
    if (auto glob = Glob::parse(pattern); glob.ok()) globs.push_back(std::move(*glob));
  }
  const Fd folder(::open(work_folder.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
  if (folder.valid()) visit(folder.get(), "", globs);
}

}  // namespace hansa
