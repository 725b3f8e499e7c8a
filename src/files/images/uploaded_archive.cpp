#include "src/files/images/uploaded_archive.hpp"

#include <algorithm>
#include <filesystem>

#include "hansa/types/architecture.hpp"
#include "messages/datasets.hpp"
#include "messages/images.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/files/beneath.hpp"
#include "src/files/images/file_tree.hpp"
#include "src/files/images/oci.hpp"
#include "src/files/images/squash_file.hpp"
#include "src/files/images/tool.hpp"

namespace hansa::images {
namespace {

Error no_image_in_upload() {
  return refusal(ReasonCode::image_upload_unknown);
}

std::string beginning_of(const Fd& folder, const std::string& path, std::size_t count) {
  const Fd file = staging::open_beneath(folder.get(), path, O_RDONLY | O_NONBLOCK);
  std::string bytes;
  return file.valid() && staging::read_at(file.get(), 0, count, bytes) ? bytes : "";
}

class UploadedArchive {
 public:
  UploadedArchive(const std::string& name, const FetchOptions& options)
      : options_(options), work_(options.cache + "/work"), opened_(options.cache + "/opened"), name_(name) {}

  Result<Reference> open(const std::string& file) const {
    const auto header = take_uncompressed(file);
    if (!header) return header.error();
    const auto path = opened_ + "/" + name_;
    if (header->ends_with("ustar") && !header->starts_with('\x1f')) return open_tar(path);
    return open_squashfs(header->starts_with("hsqs") ? path : path + ".sif");  // hosts detect SIF by the ending
  }

 private:
  Result<Reference> open_squashfs(const std::string& path) const {
    const auto done = convert_squashfs("plain", path, options_, {work_, user_});
    if (done) return Reference{.transport = "oci", .path = path};
    const auto code = reason_of(done.error()).code;
    if (code == ReasonCode::image_cache_full) return refusal(ReasonCode::volume_disk_full);
    return code == ReasonCode::image_file_unknown ? no_image_in_upload() : done.error();
  }

  Result<Reference> open_tar(const std::string& path) const {
    if (shell(R"(tar -tf plain | grep -qxE '(\./)?manifest\.json')")) {
      if (::rename((work_ + "/plain").c_str(), path.c_str()) != 0) return failure();
      return Reference{.transport = "docker-archive", .path = path};
    }
    if (auto done = shell("exec tar -xf plain --one-top-level=files"); !done) return done.error();
    if (const auto sealed = seal_tree(work_); !sealed) return sealed.error();
    if (auto done = rewrite_layout(path); !done) return done.error();
    return Reference{.transport = "oci", .path = path};
  }

  Error failure() const { return staging::file_error(ReasonCode::path_not_written, name_, errno); }

  Status shell(const char* line) const {
    const auto ran = run_tool({.words = {"sh", "-c", line},
                               .environment = {"PATH=/usr/bin:/bin"},
                               .folder = work_,
                               .user = user_,
                               .watch = [this](pid_t) { return options_.progress(0, 0); }});
    if (!ran) return ran.error();
    return ran->succeeded ? options_.progress(0, 0) : no_image_in_upload();
  }

  // Puts the upload, uncompressed, into the work folder as the file "plain". Returns its first bytes.
  Result<std::string> take_uncompressed(const std::string& file) const {
    constexpr std::size_t tar_magic_end = 262;
    if (std::error_code unknown; !std::filesystem::is_regular_file(file, unknown)) return no_image_in_upload();
    if (!staging::make_folder(work_) || !staging::make_folder(opened_)) return failure();
    const auto work = staging::open_folder(work_);
    if (!work) return work.error();
    if (user_ != 0 && ::chown(work_.c_str(), user_, user_) != 0) return failure();
    if (::chmod(file.c_str(), 0644) != 0 || !link_or_copy(file, work_ + "/plain")) return failure();
    if (beginning_of(*work, "plain", 2) == "\x1f\x8b") {
      if (auto done = shell("mv plain packed && exec gzip -d <packed >plain"); !done) return done.error();
    }
    return beginning_of(*work, "plain", tar_magic_end);
  }

  static bool link_or_copy(const std::string& from, const std::string& to) {
    std::error_code error;
    return ::link(from.c_str(), to.c_str()) == 0 || std::filesystem::copy_file(from, to, error);
  }

  Result<ImageManifest> wanted_manifest(const Fd& work) const {
    constexpr int indexes_max = 3;
    const auto is_wanted = [&](const Descriptor& each) {
      return each.platform.starts_with("linux/") &&
             options_.architectures.contains(std::string(architecture_named(each.platform.substr(6))));
    };
    std::string path = "index.json";
    for (int depth = 0; depth <= indexes_max; ++depth) {
      auto manifest = parse_manifest(beginning_of(work, "files/" + path, document_bytes_max + 1));
      if (!manifest) break;
      if (manifest->manifests.empty()) return manifest;
      const auto wanted = std::ranges::find_if(manifest->manifests, is_wanted);
      path = (wanted == manifest->manifests.end() ? manifest->manifests.front() : *wanted).path();
    }
    return no_image_in_upload();
  }

  Status rewrite_layout(const std::string& layout) const {
    const auto work = staging::open_folder(work_);
    const auto manifest = work ? wanted_manifest(*work) : work.error();
    if (!manifest) return manifest.error();
    if (auto made = staging::make_folder(layout + "/blobs/sha256"); !made) return made.error();
    auto blobs = manifest->layers;
    blobs.push_back(manifest->config);
    for (const auto& blob : blobs) {
      const auto from = "files/" + blob.path(), to = layout + "/" + blob.path();
      if (beginning_of(*work, from, 1).empty()) return no_image_in_upload();
      if (::linkat(work->get(), from.c_str(), AT_FDCWD, to.c_str(), 0) != 0 && errno != EEXIST) return failure();
    }
    return write_layout(layout, *manifest);
  }

  const FetchOptions& options_;
  const std::string work_, opened_, name_;
  const uid_t user_ = ::geteuid() == 0 ? user_without_account() : 0;
};

}  // namespace

Result<Reference> open_uploaded_archive(const std::string& file, const std::string& name, const FetchOptions& options) {
  return UploadedArchive(name, options).open(file);
}

}  // namespace hansa::images
