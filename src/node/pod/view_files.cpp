#include "src/node/pod/view_files.hpp"

#include <fcntl.h>

#include <filesystem>
#include <fstream>

#include "src/node/pod_link/mount_points.hpp"
#include "src/node/pod_link/pod_layout.hpp"

namespace hansa::kubernetes {
namespace {

// Writes `lines` and then the content of `original`. It writes in place, since `target` may be bind-mounted already.
void write_before(const char* target, const std::string& lines, const char* original) {
  std::error_code ignored;
  std::ofstream file(target);
  file << lines;
  if (std::filesystem::is_regular_file(original, ignored))
    file << read_file_at(AT_FDCWD, original, 1u << 20).value_or("");
}

void make_if_missing(const std::filesystem::path& path, bool is_file) {
  namespace files = std::filesystem;
  std::error_code ignored;  // if this fails, the kubelet reports the missing mount point
  if (files::exists(files::symlink_status(path, ignored))) return;
  make_if_missing(path.parent_path(), false);
  files::permissions(path.parent_path(), files::perms::owner_all, files::perm_options::add, ignored);
  if (is_file) {
    std::ofstream(path).flush();
  } else {
    files::create_directory(path, ignored);
  }
}

}  // namespace

std::set<std::string> make_mount_points(const RunView& view) {
  std::set<std::string> made;
  std::error_code ignored;
  for (const auto& bind : view.mounts.brought) {
    if (path_is_within(bind.source, in_pod::work)) make_if_missing(bind.source, false);
    const auto point = mount_point_of(bind, view.mounts.brought);
    if (point.empty() || std::filesystem::exists(point, ignored)) continue;
    make_if_missing(point, std::filesystem::is_regular_file(bind.source, ignored));
    made.insert(point);
  }
  return made;
}

// Uses this process's ids and not the spec's, because the cluster's admission control may have chosen others.
void write_account_files(const RunSpec& spec) {
  const auto &name = spec.mounts.user, user = std::to_string(::geteuid()), group = std::to_string(::getegid());
  write_before(in_pod::passwd, name + ":x:" + user + ":" + group + "::" + spec.own_home() + ":/bin/sh\n",
               "/etc/passwd");
  write_before(in_pod::group, name + ":x:" + group + ":\n", "/etc/group");
}

void write_hosts(const std::vector<std::string>& addresses) {
  std::string lines;
  for (std::size_t i = 0; i < addresses.size(); ++i)
    lines += addresses[i] + " " + in_pod::host_prefix + std::to_string(i) + "\n";
  write_before(in_pod::hosts, lines, "/etc/hosts");
}

}  // namespace hansa::kubernetes
