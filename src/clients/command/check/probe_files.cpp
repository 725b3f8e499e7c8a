#include "src/clients/command/check/probe_files.hpp"

#include <cstdlib>
#include <cstring>
#include <fstream>

#include "hansa/types/translation.hpp"
#include "src/base/os/helper_path.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/base/text/pattern.hpp"

namespace hansa::client {
namespace {

namespace fs = std::filesystem;

// Copies the probe's libraries, and the parts of the C library that drivers need, to the same paths below `root`.
bool copy_c_library(const fs::path& root) {
  const auto needed = find_matches(
      "(/[^ ]+) \\(0x", printed_by({"ldd", helper_path(probe_name)}, std::chrono::seconds(30)).value_or(""), 1);
  std::error_code error;
  for (const fs::path path : needed) {
    const auto folder = root / path.parent_path().relative_path();
    fs::create_directories(folder, error);
    for (const auto& name : {path.filename().string(), std::string("libm.so.6"), std::string("libdl.so.2"),
                             std::string("librt.so.1"), std::string("libpthread.so.0")})
      fs::copy_file(path.parent_path() / name, folder / name, error);
  }
  fs::create_directories(root / "etc", error);
  return !needed.empty() && std::ofstream(root / "etc/ld.so.cache").good();  // the job's host fills this cache
}

Status build_with(const std::vector<std::string>& words) {
  const auto end = run_subprocess({.words = words}, [](pid_t) { return true; });
  if (end.code == 0) return success();
  return internal_error(
      tr("{} built no image: {}", words.front(), end.start_error != 0 ? std::strerror(end.start_error) : end.err));
}

Result<std::string> build_small_image(const fs::path& folder) {
  const auto root = (folder / "root").string(), layout = (folder / "image").string(), image = layout + ":check";
  if (!copy_c_library(root)) return internal_error(tr("ldd names no C library for {}", helper_path(probe_name)));
  auto built = build_with({"umoci", "init", "--layout", layout});
  if (built) built = build_with({"umoci", "new", "--image", image});
  if (built) built = build_with({"umoci", "insert", "--rootless", "--image", image, root, "/"});
  if (built) built = build_with({"tar", "-cf", layout + ".tar", "-C", layout, "."});
  return built ? Result<std::string>("oci-archive:" + layout + ".tar") : built.error();
}

}  // namespace

ProbeFiles::~ProbeFiles() {
  std::error_code ignored;
  if (!folder_.empty()) fs::remove_all(folder_, ignored);
}

Status ProbeFiles::enter() {
  std::error_code error;
  auto name = (fs::temp_directory_path(error) / "hansa-check-XXXXXX").string();
  if (::mkdtemp(name.data()) == nullptr) return internal_error(tr("can't make {}: {}", name, std::strerror(errno)));
  folder_ = name;
  fs::create_directory(folder_ / "job", error);
  if (!fs::copy_file(helper_path(probe_name), folder_ / "job" / probe_name, error))
    return not_found(tr("can't copy {}: {}. It comes with hansad: run hansa check on the daemon's machine",
                        helper_path(probe_name), error.message()));
  fs::current_path(folder_ / "job", error);
  return success();
}

Result<std::string> ProbeFiles::small_image() {
  if (!image_) image_ = build_small_image(folder_);
  return *image_;
}

}  // namespace hansa::client
