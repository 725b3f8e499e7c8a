#include "src/files/images/fetch_cache.hpp"

#include <sys/file.h>

#include <ctime>
#include <fstream>
#include <map>
#include <thread>

#include "src/base/os/replace_file.hpp"
#include "src/files/files.hpp"
#include "src/files/images/file_tree.hpp"

namespace hansa::images {
namespace {

// Returns an invalid descriptor with errno EWOULDBLOCK while another fetch holds the lock.
Fd lock_entry(const std::string& entry) {
  Fd lock(::open((entry + "/lock").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (lock.valid() && ::flock(lock.get(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) lock.reset();
  return lock;
}

struct CachedFile {
  std::string path;
  std::uint64_t bytes = 0;
  bool is_old = false;
};

// Lists a folder, most recently used first. ctime tells that: linking a layer or making a work folder updates it.
std::multimap<std::time_t, CachedFile, std::greater<>> by_last_use(const std::string& folder) {
  constexpr std::chrono::seconds kept = std::chrono::days(14);
  std::multimap<std::time_t, CachedFile, std::greater<>> files;
  const auto opened = staging::open_folder(folder);
  if (!opened) return files;
  for (const auto& name : staging::names_in(opened->get())) {
    struct stat file {};
    if (::fstatat(opened->get(), name.c_str(), &file, AT_SYMLINK_NOFOLLOW) != 0) continue;
    files.emplace(file.st_ctime, CachedFile{.path = folder + "/" + name,
                                            .bytes = static_cast<std::uint64_t>(file.st_size),
                                            .is_old = file.st_ctime + kept.count() < std::time(nullptr)});
  }
  return files;
}

// Errors are ignored: a layer that can't be linked is simply downloaded again.
void link_layers(const ImageManifest& manifest, const std::string& from, const std::string& to) {
  if (!staging::make_folder(to + "/blobs/sha256")) return;
  for (const auto& layer : manifest.layers) {
    [[maybe_unused]] const int linked = ::link((from + "/" + layer.path()).c_str(), (to + "/" + layer.path()).c_str());
  }
}

}  // namespace

FetchCache::~FetchCache() {
  if (lock_.valid()) remove_tree(work());
}

// The fetch that holds the lock may be suspended in a shell, so after a while this fetch uses an entry of its own.
Status FetchCache::open(const std::string& key) {
  entry_ = options_.cache + "/fetches/" + digest_of(key).substr(7, 32);
  for (const auto until = std::chrono::steady_clock::now() + 6 * options_.patience;;) {
    if (auto made = staging::make_folder(entry_); !made) return made.error();
    lock_ = lock_entry(entry_);
    if (lock_.valid()) break;
    if (errno != EWOULDBLOCK) return staging::file_error(ReasonCode::path_not_written, entry_, errno);
    if (auto goes_on = options_.progress(0, 0); !goes_on) return goes_on;
    if (std::chrono::steady_clock::now() > until) entry_ += "-" + std::to_string(::gettid());
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  remove_tree(work());
  const auto made = staging::make_folder(work());
  return made ? success() : Status(made.error());
}

std::vector<Volume> FetchCache::remembered() const {
  std::vector<Volume> volumes;
  std::ifstream file(entry_ + "/volumes");
  for (std::string hex, name, architecture; file >> hex >> name >> architecture;) {
    const auto hash = parse_hash(hex);
    if (!hash) return {};
    volumes.push_back({.kind = VolumeKind::image, .hash = *hash, .name = name, .architecture = architecture});
  }
  return volumes;
}

void FetchCache::remember(const std::vector<Volume>& volumes) const {
  std::string text;
  for (const auto& volume : volumes) text += to_hex(volume.hash) + " " + volume.name + " " + volume.architecture + "\n";
  replace_file(entry_ + "/volumes", text, {});
}

void FetchCache::lend_layers(const ImageManifest& manifest, const std::string& layout) const {
  link_layers(manifest, options_.cache, layout);
}

void FetchCache::keep_layers(const ImageManifest& manifest, const std::string& layout) const {
  if (options_.kept_layer_bytes > 0) link_layers(manifest, layout, options_.cache);
}

void FetchCache::sweep() const {
  for (const auto& [used, entry] : by_last_use(options_.cache + "/fetches")) {
    if (const Fd idle = lock_entry(entry.path); idle.valid() && entry.path != entry_)
      remove_tree(entry.is_old ? entry.path : entry.path + "/work");
  }
  std::uint64_t bytes = 0;
  for (const auto& [used, layer] : by_last_use(options_.cache + "/blobs/sha256")) {
    bytes += layer.bytes;
    if (layer.is_old || bytes > options_.kept_layer_bytes) ::unlink(layer.path.c_str());
  }
}

}  // namespace hansa::images
