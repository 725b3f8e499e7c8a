#include "src/node/shim/image/library_cache.hpp"

#include <fcntl.h>

#include <algorithm>
#include <cstring>
#include <filesystem>

#include "src/base/os/subprocess.hpp"
#include "src/node/accelerators/card_access.hpp"
#include "src/node/shim/job_launch.hpp"
#include "src/node/shim/root/mount_tree.hpp"

namespace hansa {
namespace {

constexpr const char* cache_path = "/etc/ld.so.cache";

// The host's path for a file of the image. Links are resolved within the image, never out of it.
std::string in_image(const RunSpec& spec, const std::string& path) {
  const MountTree tree(spec.mounts.image, {});
  return tree.source_of(tree.resolved(path));
}

bool can_rebuild_cache(const RunSpec& spec) {
  std::error_code error;
  return std::filesystem::is_regular_file(in_image(spec, cache_path), error) && !ldconfig_program().empty();
}

void add_to_search_path(const std::string& folder, bool is_first, RunSpec& spec) {
  const auto list = spec.variable("LD_LIBRARY_PATH");
  if ((":" + list + ":").contains(":" + folder + ":")) return;
  spec.set_variable("LD_LIBRARY_PATH", list.empty() ? folder : is_first ? folder + ":" + list : list + ":" + folder);
}

std::string as_lines(const std::vector<std::string>& folders) {
  std::string text;
  for (const auto& folder : folders) text += folder + "\n";
  return text;
}

}  // namespace

// Libraries that are mounted one by one lie among the image's own, so they get links in `driver_folder`. That folder is
// searched first, because an image may contain a driver of another version by mistake.
void make_libraries_known(const std::vector<Bind>& driver, const std::vector<std::string>& folders, RunSpec& spec) {
  std::vector<std::string> first, last;
  for (const auto& folder : folders) {
    bool has_single_ones = false;
    for (const auto& each : driver) {
      const std::filesystem::path path(each.path);
      if (path.parent_path() != folder || path.filename().string().find(".so") == std::string::npos) continue;
      has_single_ones = true;
      if (folder != driver_folder) spec.mounts.drivers.push_back({Bind::link, path, driver_folder / path.filename()});
    }
    has_single_ones ? void(first = {driver_folder}) : last.push_back(folder);
  }
  if (first.empty() && last.empty()) return;
  if (can_rebuild_cache(spec)) {
    spec.mounts.first_libraries = first;
    spec.mounts.last_libraries = last;
    return;
  }
  for (const auto& list : {first, last}) {
    for (const auto& folder : list) add_to_search_path(folder, false, spec);
  }
}

bool prefer_compat(const std::string& driver_version, RunSpec& spec) {
  const std::string folder = "/usr/local/cuda/compat", name = "/libcuda.so.";
  const auto source = in_image(spec, folder);
  const auto found = source.empty() ? std::vector<std::string>() : paths_matching(name + "*.*", source);
  const auto branch_of = [](const char* version) { return std::strtoul(version, nullptr, 10); };
  if (found.size() != 1 || driver_version.empty() ||
      branch_of(found.front().c_str() + found.front().rfind(name) + name.size()) <= branch_of(driver_version.c_str()))
    return false;
  if (can_rebuild_cache(spec)) {
    spec.mounts.first_libraries.insert(spec.mounts.first_libraries.begin(), folder);
  } else {
    add_to_search_path(folder, true, spec);
  }
  return true;
}

// With a writable layer it also adds a file to ld.so.conf.d, so that the driver stays known if apt reruns ldconfig.
LibraryCache::LibraryCache(const RunSpec& spec, const std::string& scratch, bool has_layer) : spec_(spec) {
  const auto first = as_lines(spec.mounts.first_libraries), last = as_lines(spec.mounts.last_libraries);
  if (first.empty() && last.empty()) return;
  const auto folder = open_folder(scratch);
  settings_ = scratch + "/ld.so.conf";
  output_ = has_layer ? cache_path : spec.tmp_folder + "/.ld.so.cache-" + random_name();
  program_ = Fd(::open(ldconfig_program().c_str(), O_PATH | O_CLOEXEC));
  write_file_at(folder.get(), "ld.so.conf",
                first + "include /etc/ld.so.conf\n/lib64\n/usr/lib64\n/lib\n/usr/lib\n" + last, 0644);
  if (has_layer) {
    write_file_at(folder.get(), "driver.conf", first + last, 0644);
    mounts_.push_back({Bind::read_only, scratch + "/driver.conf", "/etc/ld.so.conf.d/00-hansa-driver.conf"});
  } else {
    copy_ = Fd(::openat(folder.get(), "ld.so.cache", O_WRONLY | O_CREAT | O_CLOEXEC, 0644));
    mounts_.push_back({Bind::read_only, scratch + "/ld.so.cache", cache_path});
  }
}

std::string LibraryCache::rebuild() const {
  if (settings_.empty()) return {};
  const auto deadline_us = boottime_us() + 60'000'000;
  const auto drop_root = [this] {
    if (::geteuid() == 0 && spec_.switch_user && !become_user_of_job(spec_)) ::_exit(126);
  };
  const auto end = run_subprocess({.file = "/proc/self/fd/3",
                                   .words = {"ldconfig", "-X", "-i", "-f", settings_, "-C", output_},
                                   .environment = std::vector<std::string>(),
                                   .descriptors = {null_stream, null_stream, null_stream, program_.get()},
                                   .before_exec = drop_root},
                                  [&](pid_t) { return boottime_us() < deadline_us; });
  if (end.code != 0)
    return "ldconfig: " + (end.start_error != 0 ? std::strerror(end.start_error) : end.err.substr(0, 300));
  if (output_ == cache_path) return {};
  const auto cache = read_file_at(AT_FDCWD, output_.c_str());
  ::unlink(output_.c_str());
  return cache && write_all(copy_.get(), *cache) ? "" : std::string("ldconfig: ") + std::strerror(errno);
}

}  // namespace hansa
