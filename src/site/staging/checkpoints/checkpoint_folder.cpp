#include "src/site/staging/checkpoints/checkpoint_folder.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <limits>

#include "hansa/types/mount_path.hpp"
#include "messages/transfers.hpp"
#include "src/base/os/live_folder.hpp"
#include "src/files/beneath.hpp"
#include "src/files/inputs/link_rewrite.hpp"
#include "src/files/paths.hpp"
#include "src/site/staging/checkpoints/checkpoint_inputs.hpp"

namespace hansa::staging {
namespace {

std::uint64_t size_of(const std::vector<ManifestEntry>& entries) {
  std::uint64_t sum = 0;
  for (const auto& entry : entries) sum += entry.size_bytes;
  return sum;
}

}  // namespace

class CheckpointFolder::Sink final : public ChunkSink {
 public:
  Sink(ChunkStore& chunks, const std::atomic<bool>* stopped) : chunks_(chunks), stopped_(stopped) {}

  Status put(const ContentHash& hash, std::string_view bytes) override {
    if (stopped_ != nullptr && *stopped_) return internal_error(ReasonCode::checkpoint_not_needed);
    return chunks_.put_bytes(hash, bytes);
  }

 private:
  ChunkStore& chunks_;
  const std::atomic<bool>* stopped_;
};

CheckpointFolder::CheckpointFolder(std::string name, std::size_t files_max, ChunkStore& chunks, MakeRoom make_room)
    : name_(std::move(name)), files_max_(files_max), chunks_(chunks), make_room_(std::move(make_room)) {}

std::optional<WholeState> CheckpointFolder::look(const std::string& run_folder,
                                                 const std::string& restless_in_original) {
  const std::lock_guard lock(mutex_);
  if (stopped_) return std::nullopt;
  auto found = find(run_folder);
  if (!found.ok()) return std::nullopt;
  restless_in_original_ = restless_in_original;
  history_.look(found->folder.get(), found->listing);
  const bool is_quiet = only_logs_grew(seen_, found->listing);
  refused_looks_ = refusal_.empty() ? 0 : refused_looks_ + 1;
  // A growing log file alone makes no new checkpoint. Once it stops growing, pack it: the job may resume from it.
  const bool is_new = found->listing == seen_ ? found->listing != tried_ : !only_logs_grew(tried_, found->listing);
  seen_ = found->listing;
  restless_looks_ = is_quiet && restless_in_original.empty() ? 0 : restless_looks_ + 1;
  if (!is_quiet || found->listing.empty() || !is_new) return std::nullopt;
  tried_ = found->listing;
  Sink sink(chunks_, &stopped_);
  auto state = pack_found_files(run_folder, std::move(found).value(), sink);
  refusal_ = state.ok() ? Reason() : reason_of(state.error());
  return state.ok() ? std::optional(std::move(state).value()) : std::nullopt;
}

Reason CheckpointFolder::obstacle() {
  const std::lock_guard lock(mutex_);
  const auto& restless = restless_in_original_.empty() ? history_.restless_file() : restless_in_original_;
  if (!comes_to_rest()) return {ReasonCode::checkpoint_restless, {{"path", in_quotes(name_ + "/" + restless)}}};
  return refused_looks_ < looks_until_told ? Reason() : refusal_;
}

bool CheckpointFolder::is_log(const std::string& path) {
  const std::lock_guard lock(mutex_);
  return history_.is_log(within(path));
}

bool CheckpointFolder::was_rewritten(const std::string& path) {
  const std::lock_guard lock(mutex_);
  return history_.was_rewritten(within(path));
}

Result<WholeState> CheckpointFolder::pack(const std::string& run_folder, const std::atomic<bool>* cancelled) {
  const std::lock_guard lock(mutex_);
  auto found = find(run_folder);
  if (!found.ok()) return found.error();
  if (found->tree.found.empty() && found->tree.refused.empty())
    return refusal({ReasonCode::checkpoint_empty, {{"folder", name_}}});
  Sink sink(chunks_, cancelled);
  return pack_found_files(run_folder, std::move(found).value(), sink);
}

Result<CheckpointFolder::Found> CheckpointFolder::find(const std::string& run_folder) const {
  const auto root = open_folder(run_folder);
  if (!root.ok()) return root.error();
  Found found{.folder = open_beneath(root->get(), name_, O_RDONLY | O_DIRECTORY), .tree = {}, .listing = {}};
  struct stat facts {};
  if (!found.folder.valid() || ::fstat(found.folder.get(), &facts) != 0)
    return refusal({ReasonCode::checkpoint_not_entered, {{"folder", name_}, {"error", errno_text(errno)}}});
  found.mode = facts.st_mode & 0777;
  BundleLimits limits{.entries_max = files_max_};
  limits.path_bytes_max -= std::min(limits.path_bytes_max, name_.size() + 1);
  found.tree = walk_tree(found.folder.get(), {}, limits);
  // This lists files that can't be transferred too, so that a state rejected for them is retried once they are gone.
  found.listing = list_facts(found.folder.get(), found.tree);
  return found;
}

bool CheckpointFolder::is_at_rest(const Listing::value_type& was, const Listing::value_type& is) const {
  return was == is || (was.first == is.first && history_.is_log(is.first) && was.second.inode == is.second.inode &&
                       was.second.size <= is.second.size);
}

bool CheckpointFolder::only_logs_grew(const Listing& before, const Listing& after) const {
  return std::ranges::equal(before, after, std::bind_front(&CheckpointFolder::is_at_rest, this));
}

Result<WholeState> CheckpointFolder::pack_found_files(const std::string& run_folder, Found found, ChunkSink& sink) {
  auto& [folder, mode, tree, listing] = found;
  if (!tree.refused.empty()) return why_not_whole(tree.refused.front());
  for (const auto& seen_at : {work_folder_in_job(run_folder), std::string(handed_on_folder)})
    make_own_links_relative(seen_at + "/" + name_, tree.found);
  const auto bytes = size_of(tree.found);
  auto files = take_unchanged(listing, tree);
  if (auto room = make_room_(bytes, size_of(tree.found)); !room.ok()) return room.error();
  const BundleLimits no_limit{.bytes_max = std::numeric_limits<std::uint64_t>::max(), .entries_max = files_max_};
  auto packed = pack_found(folder.get(), std::move(tree), no_limit, sink, false,
                           std::bind_front(&FileHistory::is_log, &history_));
  if (!packed.ok()) return packed.error();
  for (const auto& entry : packed->manifest.entries) {
    if (entry.kind == EntryKind::file) packed_[entry.path] = {listing[entry.path], entry.chunks};
  }
  if (!packed->refused.empty()) return refusal(packed->refused.front().why);
  const auto after = find(run_folder);
  if (!after.ok() || !only_logs_grew(listing, after->listing))
    return refusal({ReasonCode::checkpoint_changed, {{"folder", name_}}});
  files.entries.insert(files.entries.end(), packed->manifest.entries.begin(), packed->manifest.entries.end());
  return finish(std::move(files), mode, listing, sink);
}

Error CheckpointFolder::why_not_whole(const Refused& first) const {
  const bool has_too_many = first.path.empty();  // an empty path means that the file limit was exceeded
  if (!has_too_many) return refusal(first.why);
  return refusal({ReasonCode::checkpoint_too_full, {{"folder", name_}, {"most", files_max_}}});
}

// Moves the files that are unchanged since the last packing out of `tree`, and returns them with their chunks.
Manifest CheckpointFolder::take_unchanged(const Listing& listing, WalkedTree& tree) {
  std::erase_if(packed_, [&](const auto& file) { return !listing.contains(file.first); });
  Manifest unchanged;
  std::erase_if(tree.found, [&](ManifestEntry& entry) {
    const auto known = packed_.find(entry.path);
    const bool same = entry.kind == EntryKind::file && known != packed_.end() &&
                      known->second.facts == listing.at(entry.path) && chunks_.missing(known->second.chunks).empty();
    if (!same) return false;
    entry.chunks = known->second.chunks;
    unchanged.entries.push_back(entry);
    return true;
  });
  return unchanged;
}

Result<WholeState> CheckpointFolder::finish(Manifest files, std::uint32_t mode, const Listing& listing,
                                            ChunkSink& sink) const {
  auto& entries = files.entries;
  for (auto& entry : entries) entry.path = name_ + "/" + entry.path;
  entries.push_back({.path = name_, .kind = EntryKind::folder, .mode = mode});
  std::sort(entries.begin(), entries.end(),
            [](const ManifestEntry& a, const ManifestEntry& b) { return a.path < b.path; });
  auto list = store_list(files, sink);
  if (!list.ok()) return list.error();
  std::int64_t latest_ns = 0;
  for (const auto& [path, facts] : listing) latest_ns = std::max(latest_ns, facts.modified_ns);
  return WholeState{std::move(files), std::move(list).value(), {latest_ns / 1'000'000}};
}

}  // namespace hansa::staging
