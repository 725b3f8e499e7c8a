// What a user does with a folder of a workspace: download it, or turn it into a data set. These routes wait for the
// disk, so they run in the thread pool for volumes.
#include <nlohmann/json.hpp>

#include "messages/datasets.hpp"
#include "src/api/json/json_common.hpp"
#include "src/files/chunk.hpp"
#include "src/files/files.hpp"
#include "src/files/paths.hpp"
#include "src/files/tar.hpp"
#include "src/gateway/files/own_dataset.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"

namespace hansa::gateway {
namespace {

// The entry's path within the folder; empty if it lies elsewhere.
std::string path_within(const std::string& folder, const staging::VolumeEntry& entry) {
  if (folder.empty()) return entry.path;
  return entry.path.starts_with(folder + "/") ? entry.path.substr(folder.size() + 1) : "";
}

Error no_such_folder(const std::string& folder) {
  return not_found({ReasonCode::dataset_file_not_found, {{"path", staging::shown_path(folder)}}});
}

// A piece of the tar archive of a folder. Nothing before the piece is read, apart from the list of files.
class ArchivePiece {
 public:
  ArchivePiece(const OwnDataset& files, std::uint64_t offset) : files_(files), skipped_(offset) {}

  bool is_full() const { return bytes_.size() >= 8U << 20U; }
  std::string take() { return std::move(bytes_); }

  void add_text(std::string_view text) {
    if (!is_full()) bytes_ += text.substr(skip(text.size()));
  }

  Status add_entry(const std::string& path, const staging::VolumePart& part, const staging::VolumeEntry& entry,
                   std::uint64_t start) {
    const bool is_executable = entry.is_executable || entry.kind != EntryKind::file;
    add_text(staging::tar_header({.path = path,
                                  .kind = entry.kind,
                                  .mode = is_executable ? 0755U : 0644U,
                                  .size_bytes = entry.bytes,
                                  .target = entry.target,
                                  .modified_ns = entry.modified_ns}));
    for (auto done = skip(entry.bytes); done < entry.bytes && !is_full();) {
      const auto content = files_.read(part, start + done, entry.bytes - done);
      if (!content || content->empty()) return content ? staging::invalid_volume() : content.error();
      bytes_ += *content;
      done += content->size();
    }
    add_text(staging::tar_padding(entry.bytes));
    return success();
  }

 private:
  // How many of the next `count` bytes lie before the piece.
  std::uint64_t skip(std::uint64_t count) {
    const auto passed = std::min(skipped_, count);
    skipped_ -= passed;
    return passed;
  }

  const OwnDataset& files_;
  std::uint64_t skipped_;
  std::string bytes_;
};

// Stores a folder as a volume of its own. It shares the workspace's chunks, except for those that the folder's borders
// cut. A folder's entries follow each other, so it has one stretch of bytes in each part.
class FolderVolume {
 public:
  explicit FolderVolume(OwnDataset& files) : files_(files) {}

  Result<ContentHash> store(const std::string& workspace, const std::string& folder) {
    auto found = files_.find(workspace);
    const auto index = found ? staging::read_index(files_.volume, files_) : found.error();
    const auto added = index
                           ? staging::for_each_part(*index, files_, [&](const auto& part) { return add(part, folder); })
                           : index.error();
    if (!added) return added.error();
    if (index_.files == 0) return no_such_folder(folder);
    const auto hash = put(staging::encode_index(index_));
    const auto whole = hash ? files_.volumes.commit(files_.caller, *hash) : hash.error();
    return whole ? hash : whole.error();
  }

 private:
  Result<ContentHash> put(const std::string& bytes) const {
    const auto hash = staging::chunk_hash(bytes);
    const auto stored = files_.volumes.put_chunk(files_.caller, hash, staging::seal_chunk(bytes));
    return stored ? Result<ContentHash>(hash) : stored.error();
  }

  Status add(const staging::VolumePart& whole, const std::string& folder) {
    staging::VolumePart part;
    std::uint64_t begin = 0;
    std::uint64_t bytes = 0;
    for (auto entry : whole.entries) {
      entry.path = path_within(folder, entry);
      if (entry.path.empty() && part.entries.empty()) begin += entry.bytes;
      if (entry.path.empty()) continue;
      bytes += entry.bytes;
      part.entries.push_back(std::move(entry));
    }
    if (part.entries.empty()) return success();
    if (auto added = add_chunks(whole, begin, begin + bytes, part); !added) return added;
    const auto hash = put(staging::encode_part(part));
    if (!hash) return hash.error();
    index_.parts.push_back(*hash);
    index_.files += part.entries.size();
    index_.bytes += bytes;
    return success();
  }

  Status add_chunks(const staging::VolumePart& whole, std::uint64_t begin, std::uint64_t end,
                    staging::VolumePart& part) const {
    std::uint64_t next = 0;
    for (const auto& chunk : whole.chunks) {
      const auto first = std::max(begin, next);
      const auto last = std::min(end, next += chunk.bytes);
      if (first >= last) continue;
      Result<ContentHash> hash = chunk.hash;
      if (last - first < chunk.bytes) {
        const auto cut = files_.read(whole, first, last - first);
        hash = cut ? put(*cut) : cut.error();
      }
      if (!hash) return hash.error();
      part.chunks.push_back({*hash, static_cast<std::uint32_t>(last - first)});
    }
    return success();
  }

  OwnDataset& files_;
  staging::VolumeIndex index_;
};

}  // namespace

void read_workspace_archive(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                            Respond respond) {
  std::uint64_t offset = 0;
  if (!read_number(request, "offset", offset)) return respond(bad_parameter("offset", ReasonCode::must_be_bytes));
  const auto folder = path_parameter(request, "folder");
  OwnDataset files{*context.volumes, request.caller, true};
  ArchivePiece piece(files, offset);
  bool is_found = folder.empty();
  auto added = success();
  const auto walked = files.walk(arguments.front(), [&](const auto& part, const auto& entry, std::uint64_t start) {
    is_found = is_found || (entry.path == folder && entry.kind == EntryKind::folder);
    if (const auto path = path_within(folder, entry); !path.empty()) added = piece.add_entry(path, part, entry, start);
    return added && !piece.is_full();
  });
  if (!walked || !added) return respond(problem(walked ? added.error() : walked.error()));
  if (!is_found) return respond(problem(no_such_folder(folder)));
  piece.add_text(std::string(2 * staging::tar_block_bytes, '\0'));
  respond({.content_type = "application/x-tar", .body = piece.take()});
}

void add_folder_as_dataset(const RouteContext& context, HttpRequest request, const PathArguments& arguments,
                           Respond respond) {
  OwnDataset files{*context.volumes, request.caller, true};
  const std::string workspace(request.parameter("workspace").value_or(""));
  const auto volume = FolderVolume(files).store(workspace, path_parameter(request, "folder"));
  const auto added = volume
                         ? context.volumes->add_dataset(request.caller, {.name = arguments.front(), .volume = *volume})
                         : volume.error();
  respond(added ? HttpResponse{.body = to_text({{"state", to_word(UploadState::stored)}})} : problem(added.error()));
}

void save_workspace(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto saved = context.volumes->save_workspace(request.caller, arguments.front());
  respond(saved ? HttpResponse{.status = 204} : problem(saved.error()));
}

}  // namespace hansa::gateway
