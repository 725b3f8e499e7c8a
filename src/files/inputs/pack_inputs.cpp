#include "src/files/inputs/pack_inputs.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

#include "messages/inputs.hpp"
#include "messages/transfers.hpp"
#include "src/files/chunk.hpp"
#include "src/files/paths.hpp"
#include "src/files/shared_chunks.hpp"

namespace hansa::staging {
namespace {

namespace fs = std::filesystem;

std::string source_of(const std::string& base, const std::map<std::string, std::string>& followed,
                      const std::string& path) {
  const auto found = followed.find(path);
  return found == followed.end() ? base + '/' + path : found->second;
}

// O_NONBLOCK: a pipe that took the file's place since the walk must not hold us up.
Result<Fd> open_input(const std::string& file) {
  Fd fd(::open(file.c_str(), O_RDONLY | O_NONBLOCK | O_NOCTTY | O_NOFOLLOW | O_CLOEXEC));
  if (!fd.valid() && (errno == ENOENT || errno == ENOTDIR))
    return not_found({ReasonCode::input_gone, {{"path", in_quotes(file)}}});
  struct stat facts {};
  if (!fd.valid() || ::fstat(fd.get(), &facts) != 0) {
    return refusal({ReasonCode::make_it_readable,
                    {{"why", about_file(file, {ReasonCode::file_unreadable, {{"error", errno_text(errno)}}})}}});
  }
  if (!S_ISREG(facts.st_mode)) return refusal(about_file(file, ReasonCode::file_changed));
  return fd;
}

// Turns "/home/x/data/a" and "./data/a" into "data/a" if `base` is /home/x. Either path may lead through links.
std::string relative_to(const std::string& base, const std::string& input) {
  fs::path path(input);
  if (path.is_absolute()) {
    const auto given = path.lexically_normal();
    path = given.lexically_relative(base);
    std::error_code error;
    const auto parent = fs::canonical(given.parent_path(), error);
    if (leads_out(path.string()) && !error)
      path = (parent / given.filename()).lexically_relative(fs::canonical(base, error));
  }
  return path.lexically_normal().generic_string();
}

// A file that was deleted meanwhile gets an empty path.
Status read_input_files(std::vector<ManifestEntry>& entries, const FilePacker::Reopen& open, bool in_use,
                        FilePacker& packer) {
  for (auto& entry : entries) {
    if (entry.kind != EntryKind::file) continue;
    const auto file = open(entry);
    if (!file.ok() && file.error().kind == ErrorKind::not_found && in_use) {
      entry.path.clear();
      continue;
    }
    if (!file.ok()) return refusal(reason_of(file.error()));
    if (auto read = packer.pack(file->get(), entry, in_use); !read.ok()) return read;
  }
  return packer.finish();
}

// A small folder is read as fast as its list of known files, and so leaves none in the user's cache.
std::optional<KnownFiles> known_files_of(const std::string& base, const Manifest& found, const KnownFilesPlace& place) {
  if (place.cache_folder.empty() || found.size_bytes() < 1u << 20) return std::nullopt;
  return KnownFiles(place, base);
}

Result<PackedInputs> pack(const std::string& base, const std::vector<Glob>& globs, const InputOptions& options,
                          ChunkSink& sink) {
  auto found = find_inputs(base, globs, options);
  if (!found.ok()) return found.error();
  PackedTree tree{{}, std::move(found->left_out)};
  tree.manifest.entries = std::move(found->entries);
  leave_out_escaping_links(tree);
  if (options.strict && !tree.refused.empty()) return refusal(tree.refused.front().why);
  FilePacker packer(tree, sink, options.may_share && is_worth_sharing(tree.manifest.entries));
  const auto open = [&](const ManifestEntry& entry) {
    return open_input(source_of(base, found->followed, entry.path));
  };
  auto known = known_files_of(base, tree.manifest, options.known);
  if (known) packer.skip_known_files(*known, open);
  const auto read = read_input_files(tree.manifest.entries, open, options.in_use, packer);
  if (packer.has_met_stale_file()) {
    auto again = options;
    again.known.reads_all = true;
    return pack(base, globs, again, sink);
  }
  if (!read.ok()) return read.error();
  if (known) known->save();
  std::erase_if(tree.manifest.entries, [](const auto& entry) { return entry.path.empty(); });
  if (auto sound = check_manifest(tree.manifest, options.limits, BundleUse::inputs); !sound.ok()) return sound.error();
  return PackedInputs{std::move(tree.manifest), std::move(found->followed), std::move(found->links_followed),
                      std::move(tree.refused)};
}

}  // namespace

Result<std::vector<Glob>> parse_inputs(const std::string& base, const std::vector<std::string>& inputs) {
  std::vector<Glob> globs;
  for (const auto& input : inputs) {
    const auto relative = relative_to(base, input);
    if (relative.empty() || leads_out(relative)) {
      return refusal({ReasonCode::input_outside_folder, {{"path", in_quotes(input)}, {"folder", in_quotes(base)}}});
    }
    if (relative == "." || relative == "./") return std::vector<Glob>{};  // the folder itself: everything
    auto glob = Glob::parse(relative);
    if (!glob.ok()) return glob.error();
    globs.push_back(std::move(glob).value());
  }
  return globs;
}

Result<PackedInputs> pack_folder(const std::string& folder, const InputOptions& options, ChunkSink& sink) {
  return pack(folder, {}, options, sink);
}

Result<PackedInputs> pack_inputs(const std::string& base, const std::vector<std::string>& inputs,
                                 const InputOptions& options, ChunkSink& sink) {
  const auto globs = parse_inputs(base, inputs);
  if (!globs.ok()) return globs.error();
  return inputs.empty() ? PackedInputs{} : pack(base, *globs, options, sink);
}

PackedChunks::PackedChunks(const std::string& base, const Manifest& manifest,
                           const std::map<std::string, std::string>& followed) {
  for (const auto& entry : manifest.entries) {
    if (manifest.is_shared(entry))
      parts_[manifest.stored_chunks(entry).front()][entry.shared_offset] = entry.chunks.front();
    for (std::size_t i = 0; i < entry.chunks.size(); ++i) {
      places_[entry.chunks[i]] = {source_of(base, followed, entry.path), i * chunk_bytes_max,
                                  chunk_size(entry.size_bytes, i)};
    }
  }
}

Result<std::string> PackedChunks::read_shared(const ContentHash& hash) const {
  std::string bytes;
  if (const auto parts = parts_.find(hash); parts != parts_.end()) {
    for (const auto& [offset, part] : parts->second) {
      auto piece = read(part);
      if (!piece.ok()) return piece;
      bytes += *piece;
    }
  }
  if (bytes.empty() || chunk_hash(bytes) != hash)
    return not_found({ReasonCode::chunk_not_packed, {{"hash", to_hex(hash)}}});
  return bytes;
}

Result<std::string> PackedChunks::read(const ContentHash& hash) const {
  const auto place = places_.find(hash);
  if (place == places_.end()) return read_shared(hash);
  const auto& [name, offset, size] = place->second;
  const auto file = open_input(name);
  if (!file.ok()) return refusal(reason_of(file.error()));
  std::string bytes;
  if (!read_at(file->get(), offset, size, bytes)) return file_error(ReasonCode::path_not_read, name, errno);
  if (chunk_hash(bytes) != hash) return refusal(about_file(name, ReasonCode::file_changed));
  return bytes;
}

}  // namespace hansa::staging
