#include "src/site/staging/store/manifest_book.hpp"

#include "protocol/wire/codec.hpp"
#include "protocol/wire/limits.hpp"
#include "src/files/chunk.hpp"

namespace hansa::staging {
namespace {

constexpr std::string_view manifest_suffix = ".manifest";
constexpr std::size_t encoded_bytes_max = limits::long_manifest_bytes_max + (1u << 20);  // with an entry for its list

std::vector<ContentHash> held_by(const Manifest& manifest, std::string_view encoded) {
  auto hashes = chunks_of(manifest);
  hashes.push_back(chunk_hash(encoded));
  return hashes;
}

}  // namespace

std::vector<ContentHash> chunks_of(const Manifest& manifest) {
  std::vector<ContentHash> hashes;
  for (const auto& entry : manifest.entries) {
    for (const auto& hash : manifest.stored_chunks(entry)) {
      if (!manifest.is_shared(entry) || hashes.empty() || hashes.back() != hash) hashes.push_back(hash);
    }
  }
  return hashes;
}

ManifestBook::ManifestBook(std::string folder, ChunkStore& chunks, ChunkOwners& owners, Disk& disk)
    : folder_(std::move(folder)), chunks_(chunks), owners_(owners), disk_(disk) {}

Result<std::unique_ptr<ManifestBook>> ManifestBook::open(const std::string& folder, ChunkStore& chunks,
                                                         ChunkOwners& owners, Disk& disk) {
  if (auto made = disk.make_folder(folder); !made.ok()) return made.error();
  std::unique_ptr<ManifestBook> book(new ManifestBook(folder, chunks, owners, disk));
  book->take_up();
  return book;
}

void ManifestBook::take_up() {
  for (const auto& file : disk_.files_in(folder_)) {
    const auto& name = file.name;
    const auto encoded = disk_.read(folder_ + '/' + name, encoded_bytes_max);
    if (!encoded.ok()) continue;  // it may be readable later
    const auto manifest = decode_long_manifest(*encoded);
    if (manifest.ok() && name.ends_with(manifest_suffix)) {
      chunks_.hold(held_by(*manifest, *encoded));
    } else {
      disk_.remove(folder_ + '/' + name);
    }
  }
}

std::vector<std::string> ManifestBook::holders() const {
  std::vector<std::string> holders;
  for (const auto& file : disk_.files_in(folder_)) {
    const auto& name = file.name;
    if (name.ends_with(manifest_suffix)) holders.push_back(name.substr(0, name.size() - manifest_suffix.size()));
  }
  return holders;
}

std::string ManifestBook::path_of(const std::string& holder) const {
  return folder_ + '/' + holder + std::string(manifest_suffix);
}

Status ManifestBook::put(const std::string& holder, const Manifest& manifest) {
  const std::lock_guard lock(mutex_);
  const auto encoded = encode(manifest);
  const auto before = get_encoded(holder);
  chunks_.hold(held_by(manifest, encoded));  // the new first: what both name stays held
  auto written = disk_.write(path_of(holder), encoded);
  if (!written.ok()) {
    chunks_.release(held_by(manifest, encoded));
    return written;
  }
  if (const auto owner = owner_of_.find(holder); owner != owner_of_.end())
    owners_.hold(owner->second, chunks_of(manifest));
  if (before.ok()) release(holder, *before);
  return success();
}

void ManifestBook::set_owner(const std::string& holder, const ChunkOwner& owner) {
  const std::lock_guard lock(mutex_);
  if (!owner_of_.emplace(holder, owner).second) return;
  if (const auto manifest = get(holder); manifest.ok()) owners_.hold(owner, chunks_of(*manifest));
}

// Each file, then the folder with their names.
std::set<std::string> ManifestBook::sync(const std::set<std::string>& holders) {
  std::set<std::string> lost;
  for (const auto& holder : holders) {
    if (!disk_.sync(path_of(holder)).ok()) lost.insert(holder);
  }
  return disk_.sync(folder_).ok() ? lost : holders;
}

Result<std::string> ManifestBook::get_encoded(const std::string& holder) const {
  return disk_.read(path_of(holder), encoded_bytes_max);
}

Result<Manifest> ManifestBook::get(const std::string& holder) const {
  const auto encoded = get_encoded(holder);
  if (!encoded.ok()) return encoded.error();
  return decode_long_manifest(*encoded);
}

std::vector<ContentHash> ManifestBook::held(const std::string& holder) const {
  const auto encoded = get_encoded(holder);
  const auto manifest = encoded.ok() ? decode_long_manifest(*encoded) : Result<Manifest>(encoded.error());
  return manifest.ok() ? held_by(*manifest, *encoded) : std::vector<ContentHash>{};
}

void ManifestBook::drop(const std::string& holder) {
  const std::lock_guard lock(mutex_);
  const auto encoded = get_encoded(holder);
  if (encoded.ok() || encoded.error().kind != ErrorKind::not_found) disk_.remove(path_of(holder));
  if (encoded.ok()) release(holder, *encoded);
  owner_of_.erase(holder);
  owners_.held().drop(holder);
}

void ManifestBook::release(const std::string& holder, const std::string& encoded) {
  const auto manifest = decode_long_manifest(encoded);
  if (!manifest.ok()) return;
  chunks_.release(held_by(*manifest, encoded));
  if (const auto owner = owner_of_.find(holder); owner != owner_of_.end())
    owners_.release(owner->second, chunks_of(*manifest));
}

}  // namespace hansa::staging
