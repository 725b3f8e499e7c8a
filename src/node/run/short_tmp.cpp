#include "src/node/run/short_tmp.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

namespace hansa {
namespace {

constexpr const char* tmp_link_prefix = "/tmp/hansa-";

std::string folder_above(const std::string& path) {
  return path.substr(0, path.rfind('/'));
}

// The link leads to the parent of TMPDIR, so that TMPDIR itself is a real folder for tools such as find, du and rm.
std::string short_tmp_for(const RunSpec& spec, bool other_machines) {
  constexpr std::size_t roomy_bytes_max = 40, random_bytes = 16;
  if (spec.tmp_folder.size() <= roomy_bytes_max) return {};
  if (other_machines) return spec.tmp_folder.size() > usable_tmp_bytes_max ? "/tmp" : "";
  if (!spec.mounts.image.empty() || (spec.isolation.hides_account && !spec.hidden.empty())) return "/var/tmp";
  return tmp_link_prefix + random_name().substr(0, random_bytes) + spec.tmp_folder.substr(spec.tmp_folder.rfind('/'));
}

}  // namespace

void shorten_tmp(RunSpec& spec, bool other_machines) {
  const auto given = spec.variable("TMPDIR");
  spec.short_tmp = given.empty() ? "" : short_tmp_for(spec, other_machines);
  if (!spec.short_tmp.empty() && given == spec.tmp_folder) spec.set_variable("TMPDIR", spec.short_tmp);
}

// fs.protected_symlinks does not block the link: its owner is root or the job's own user.
void keep_tmp_link(const RunSpec& spec) {
  if (!spec.short_tmp.starts_with(tmp_link_prefix)) return;
  const auto link = folder_above(spec.short_tmp);
  if (::symlink(folder_above(spec.tmp_folder).c_str(), link.c_str()) != 0)
    ::utimensat(AT_FDCWD, link.c_str(), nullptr, AT_SYMLINK_NOFOLLOW);
}

void remove_tmp_link(const RunSpec& spec) {
  if (spec.short_tmp.starts_with(tmp_link_prefix)) ::unlink(folder_above(spec.short_tmp).c_str());
}

}  // namespace hansa
