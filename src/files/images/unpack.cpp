#include "src/files/images/unpack.hpp"

#include <signal.h>
#include <sys/wait.h>

#include <chrono>
#include <filesystem>

#include "src/base/os/replace_file.hpp"
#include "src/files/beneath.hpp"
#include "src/files/images/file_tree.hpp"
#include "src/files/images/oci.hpp"
#include "src/files/images/tool.hpp"

namespace hansa::images {
namespace {

Error not_written(const std::string& path) {
  return staging::file_error(ReasonCode::path_not_written, path, errno);
}

// Moves a blob, which must be a regular file, and returns its first two bytes. An image may list a layer twice.
Result<std::string> move_blob(const Descriptor& blob, int from, int to) {
  const auto path = blob.path();
  const bool is_moved = ::faccessat(to, path.c_str(), F_OK, 0) == 0;
  const Fd file = staging::open_beneath(is_moved ? to : from, path, O_RDONLY | O_NONBLOCK);
  std::string beginning;
  if (!file.valid() || !staging::read_at(file.get(), 0, 2, beginning)) return malformed(blob.digest);
  if (!is_moved && ::renameat(from, path.c_str(), to, path.c_str()) != 0) return not_written(path);
  return beginning;
}

// Also corrects the layers' media types: umoci trusts them, but skopeo labels a Docker archive's plain layers as gzip.
Status move_image(ImageManifest manifest, const std::string& layout, const std::string& moved) {
  if (auto blobs = staging::make_folder(moved + "/blobs/sha256"); !blobs) return blobs.error();
  const auto from = staging::open_folder(layout);
  const auto to = staging::open_folder(moved);
  if (!from || !to) return from ? to.error() : from.error();
  if (auto config = move_blob(manifest.config, from->get(), to->get()); !config) return config.error();
  for (auto& layer : manifest.layers) {
    const auto beginning = move_blob(layer, from->get(), to->get());
    if (!beginning) return beginning.error();
    layer.media_type =
        std::string("application/vnd.oci.image.layer.v1.tar") + (*beginning == "\x1f\x8b" ? "+gzip" : "");
  }
  if (auto written = write_layout(moved, manifest); !written) return written;
  const auto readable = seal_tree(moved);
  return readable ? success() : Status(readable.error());
}

Status check_size(const Result<TreeSize>& size, const UnpackLimits& limits) {
  if (!size) return size.error();
  if (size->bytes > limits.bytes_max)
    return refusal({ReasonCode::image_unpacks_too_large, {{"most_bytes", limits.bytes_max}}});
  if (size->files > limits.files_max) return refusal({ReasonCode::image_too_many_files, {{"most", limits.files_max}}});
  return success();
}

// Ends umoci soon after it exceeds a limit. Measurements are spaced so that they take a twentieth of the time.
class UnpackWatch {
 public:
  UnpackWatch(std::string root, const UnpackLimits& limits, const std::atomic<bool>& stop)
      : root_(std::move(root)), limits_(limits), stop_(stop) {}

  Status operator()(pid_t umoci) {
    constexpr Duration time_max = std::chrono::hours(2);  // layers can write the same file again and again
    const auto now = Steady::now();
    std::error_code unknown;
    if (stop_) return overloaded(ReasonCode::image_interrupted);
    if (now > begun_ + time_max) return refusal({ReasonCode::image_unpacks_too_long, {{"most_s", time_max}}});
    if (std::filesystem::space(root_, unknown).available < limits_.free_bytes_min)
      return staging::file_error(ReasonCode::path_not_written, "rootfs", ENOSPC);
    if (now < next_) return success();
    const auto size = measure_while_paused(umoci);
    next_ = now + 20 * (Steady::now() - now);
    return check_size(size, limits_);
  }

 private:
  using Steady = std::chrono::steady_clock;

  Result<TreeSize> measure_while_paused(pid_t umoci) const {
    siginfo_t paused{};
    ::kill(umoci, SIGSTOP);
    ::waitid(P_PID, static_cast<id_t>(umoci), &paused, WSTOPPED | WEXITED | WNOWAIT);
    auto size = measure_tree(root_);
    ::kill(umoci, SIGCONT);
    return size;
  }

  std::string root_;
  const UnpackLimits& limits_;
  const std::atomic<bool>& stop_;
  Steady::time_point begun_ = Steady::now();
  Steady::time_point next_ = begun_;
};

// umoci gets relative paths, because its user has no permission to pass through the folders above `work`.
Status run_umoci(const std::string& work, const UnpackLimits& limits, const std::atomic<bool>& stop) {
  const uid_t user = ::geteuid() == 0 ? user_without_account() : 0;
  if (user != 0 && ::chown(work.c_str(), user, user) != 0) return not_written(work);
  const auto ran =
      run_tool({.words = {"umoci", "--log=error", "raw", "unpack", "--rootless", "--image", "layout:image", "rootfs"},
                .folder = work,
                .user = user,
                .watch = UnpackWatch(work + "/rootfs", limits, stop)});
  if (!ran) return ran.error();
  if (ran->succeeded) return success();
  const bool is_full = ran->complaint.ends_with("no space left on device");
  return make_error(is_full ? ErrorKind::overloaded : ErrorKind::refused,
                    {ReasonCode::image_not_unpacked, {{"error", ran->complaint}}});
}

bool write_description(const LayoutImage& image, const std::string& target) {
  constexpr ReplaceOptions for_all{.mode = 0644, .ignores_umask = true};
  std::string variables;
  for (const auto& variable : image.config.environment) variables.append(variable).push_back('\0');
  return replace_file(target + "/config.json", image.config_text, for_all) &&
         replace_file(target + "/environment", variables, for_all);
}

Result<std::uint64_t> unpack_in(const std::string& work, const std::string& layout, const std::string& target,
                                const UnpackLimits& limits, const std::atomic<bool>& stop) {
  const auto image = read_layout(layout);
  if (!image) return image.error();
  if (auto moved = move_image(image->manifest, layout, work + "/layout"); !moved) return moved.error();
  if (auto unpacked = run_umoci(work, limits, stop); !unpacked) return unpacked.error();
  const auto root = work + "/rootfs";
  if (struct stat top{}; ::lstat(root.c_str(), &top) != 0 || !S_ISDIR(top.st_mode)) return malformed("rootfs");
  const auto size = seal_tree(root);
  if (auto fits = check_size(size, limits); !fits) return fits.error();
  if (!write_description(*image, target) || ::rename(root.c_str(), (target + "/rootfs").c_str()) != 0)
    return not_written(target);
  return size->bytes;
}

}  // namespace

Result<std::uint64_t> unpack(const std::string& layout, const std::string& target, const UnpackLimits& limits,
                             const std::atomic<bool>& stop) {
  const auto closed = target + "/unpacking";
  if (::mkdir(closed.c_str(), 0700) != 0) return not_written(closed);
  auto bytes = unpack_in(closed + "/work", layout, target, limits, stop);
  remove_tree(closed);
  return bytes;
}

}  // namespace hansa::images
