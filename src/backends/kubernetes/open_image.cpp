#include "src/backends/kubernetes/open_image.hpp"

#include <fcntl.h>
#include <openssl/evp.h>
#include <zlib.h>

#include <climits>
#include <map>
#include <memory>
#include <set>

#include "hansa/types/crypto.hpp"
#include "src/backends/kubernetes/cluster/json_fields.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/files/files.hpp"
#include "src/files/images/reference.hpp"
#include "src/node/pod_link/file_sync.hpp"

namespace hansa::kubernetes {
namespace {

// SHA-256 by OpenSSL, which uses the processor's SHA instructions. libsodium does not, and is slower.
class StreamDigest {
 public:
  StreamDigest() { ::EVP_DigestInit_ex(state_.get(), ::EVP_sha256(), nullptr); }
  void add(std::string_view bytes) { ::EVP_DigestUpdate(state_.get(), bytes.data(), bytes.size()); }
  std::string finish() {
    std::array<std::uint8_t, 32> hash{};
    ::EVP_DigestFinal_ex(state_.get(), hash.data(), nullptr);
    return "sha256:" + to_hex(hash.data(), hash.size());
  }

 private:
  std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> state_{::EVP_MD_CTX_new(), ::EVP_MD_CTX_free};
};

class LayerReader {
 public:
  explicit LayerReader(const ImageSource& source) : source_(source) {}

  // Returns the digest of the uncompressed layer; empty if the layer was not read to its end.
  std::string read(const images::Descriptor& layer, LayerStreams streams, std::uint32_t owner) {
    const auto path = source_.layout + "/" + layer.path();
    const std::unique_ptr<gzFile_s, int (*)(gzFile)> file(::gzopen(path.c_str(), "rbe"), ::gzclose);
    StreamDigest digest;
    streams.read = [&](std::size_t bytes) {
      std::string piece(may_go_on() ? bytes : 0, '\0');
      piece.resize(std::max(0, ::gzread(file.get(), piece.data(), static_cast<unsigned>(piece.size()))));
      bytes_ += piece.size();
      digest.add(piece);
      return piece;
    };
    return file && make_layer_readable(streams, owner) && may_go_on() ? digest.finish() : "";
  }

 private:
  bool may_go_on() const { return !source_.stop && bytes_ <= source_.limits.bytes_max; }

  const ImageSource& source_;
  std::uint64_t bytes_ = 0;
};

class ClosedSoftware {
 public:
  explicit ClosedSoftware(const images::ImageConfig& config) {
    for (const auto& variable : config.environment) {
      if (variable.starts_with("PATH=")) search_path_ = ":" + variable.substr(5) + ":";
    }
  }

  // Entries come in the order of the layers. A later layer may change a folder's mode, or delete it with a whiteout.
  void note(const LayerEntry& entry) {
    const auto slash = entry.path.rfind('/');
    if (entry.path.size() > PATH_MAX || entry.path.size() <= 1) return;
    const auto folder = entry.path.substr(0, slash), name = entry.path.substr(slash + 1);
    closed_.erase(entry.path);
    if (name.starts_with(".wh.")) {
      const auto deleted = folder + "/" + name.substr(4);
      programs_.erase(programs_.lower_bound(deleted + "/"), programs_.lower_bound(deleted + char('/' + 1)));
    } else if (entry.is_folder) {
      if ((entry.mode & 1) == 0 && closed_.size() < noted_max) closed_[entry.path] = entry;
    } else if ((entry.mode & 0111) != 0 && is_software(folder, name) && programs_.size() < noted_max) {
      programs_.insert(folder + "/");
    }
  }

  std::optional<LayerEntry> first() const {
    for (const auto& [path, entry] : closed_) {
      const auto within = programs_.lower_bound(path + "/");
      if (within != programs_.end() && within->starts_with(path + "/")) return entry;
    }
    return std::nullopt;
  }

 private:
  static constexpr std::size_t noted_max = 4'096;

  // A Python below .cache does not count: tools that build images leave those behind.
  bool is_software(const std::string& folder, const std::string& name) const {
    const auto is_searched = [&](const char* end) { return search_path_.contains(":" + folder + end); };
    return is_searched(":") || is_searched("/:") ||
           (folder.ends_with("/bin") && name.starts_with("python") && folder.find("/.cache/") == folder.npos);
  }

  std::string search_path_;
  std::map<std::string, LayerEntry> closed_;
  std::set<std::string> programs_;  // the folders that hold programs, each with a trailing slash
};

}  // namespace

Result<bool> open_image(const ImageSource& source, const std::string& target, std::uint32_t owner) {
  const auto is_shallow = [](int depth, Json::parse_event_t, const Json&) { return depth < 32; };  // dump() recurses
  auto config = Json::parse(source.image.config_text, is_shallow, false);
  auto manifest = source.image.manifest;
  const auto promised = array_at(config, {"rootfs", "diff_ids"});
  if (promised.size() != manifest.layers.size() || !staging::make_folder(target + "/blobs/sha256")) return false;
  LayerReader reader(source);
  const auto draft = target + "/layer";
  for (std::size_t i = 0; i < promised.size(); ++i) {
    const Fd file(::open(draft.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
    images::Descriptor opened{.media_type = "application/vnd.oci.image.layer.v1.tar"};
    StreamDigest digest;
    std::optional<Error> not_written;
    const auto write = [&](std::string_view bytes) {
      digest.add(bytes);
      opened.bytes += bytes.size();
      if (has_room(file.get(), source.limits.free_bytes_min) && write_all(file.get(), bytes)) return true;
      not_written = staging::file_error(ReasonCode::path_not_written, draft, errno);
      return false;
    };
    const auto read = reader.read(manifest.layers[i], {.write = write, .on_entry = [](const LayerEntry&) {}}, owner);
    if (not_written) return *not_written;
    if (read.empty() || promised[i] != read) return false;
    config["rootfs"]["diff_ids"][i] = opened.digest = digest.finish();
    if (::rename(draft.c_str(), (target + "/" + opened.path()).c_str()) != 0) return false;
    manifest.layers[i] = opened;
  }
  const auto text = dumped(config);
  manifest.config = {images::digest_of(text), text.size(), "application/vnd.oci.image.config.v1+json"};
  return replace_file(target + "/" + manifest.config.path(), text, {}) && images::write_layout(target, manifest);
}

std::optional<LayerEntry> closed_software_in(const ImageSource& source) {
  ClosedSoftware software(source.image.config);
  LayerReader reader(source);
  const LayerStreams streams{.write = [](std::string_view) { return true; },
                             .on_entry = [&](const LayerEntry& entry) { software.note(entry); }};
  for (const auto& layer : source.image.manifest.layers) {
    if (reader.read(layer, streams, 0).empty()) return std::nullopt;
  }
  return software.first();
}

}  // namespace hansa::kubernetes
