#include "src/site/staging/results/deleted_files.hpp"

#include <filesystem>
#include <map>
#include <set>

#include "messages/transfers.hpp"
#include "protocol/wire/codec.hpp"
#include "src/files/folder_changes.hpp"
#include "src/files/shared_chunks.hpp"

namespace hansa::staging {
namespace {

constexpr std::string_view deleted_prefix = "deleted-";

// Runs on the event loop. A later run may have renewed the manifest, so its age is read again each time.
void expire_deleted(const Context& context, const std::string& holder) {
  std::error_code error;
  const auto written = std::filesystem::last_write_time(context.outputs.path_of(holder), error);
  if (error) return;
  const auto left =
      std::chrono::ceil<Duration>(written + context.options.deleted_kept_for - decltype(written)::clock::now());
  if (left <= Duration::zero()) return context.outputs.drop(holder);
  context.workers.after(left, [&context, holder] { expire_deleted(context, holder); });
}

Manifest deleted_by(const WriteBack& plan) {
  std::set<std::string_view> paths(plan.results.changes.deleted.begin(), plan.results.changes.deleted.end());
  std::map<std::string_view, EntryKind> kinds;
  for (const auto& entry : plan.results.entries) kinds[entry.path] = entry.kind;
  Manifest deleted{.shared_chunks = plan.sent.shared_chunks};
  for (const auto& entry : plan.sent.entries) {
    const auto now = kinds.find(entry.path);
    if (now == kinds.end() ? paths.contains(entry.path) : now->second != entry.kind) deleted.entries.push_back(entry);
  }
  return deleted;
}

}  // namespace

std::string deleted_holder(const JobId& job) {
  return std::string(deleted_prefix) + file_name(job);
}

Status keep_deleted(const Context& context, const JobId& job, WriteBack& plan) {
  const auto deleted = deleted_by(plan);
  if (deleted.empty()) return success();
  const auto holder = deleted_holder(job);
  auto earlier = context.outputs.get(holder);
  auto files = earlier ? std::move(*earlier) : Manifest{};
  // If two runs deleted the same path, keep the first version, because that may be the user's original.
  append_entries(deleted, files);
  leave_out_unsound(files, {.bytes_max = UINT64_MAX, .entries_max = SIZE_MAX}, BundleUse::inputs);
  if (!context.chunks.missing(chunks_of(deleted)).empty() || !decode<Manifest>(encode(files)))
    return note_left_out(plan.results.changes, ""), success();
  if (const auto owner = context.seams.directory.owner_of(job)) context.outputs.set_owner(holder, *owner);
  if (auto held = context.outputs.put(holder, files); !held) return held;
  if (!context.outputs.sync({holder}).empty()) return internal_error(ReasonCode::deletions_not_kept);
  context.workers.post([&context, holder] { expire_deleted(context, holder); });
  return success();
}

void expire_all_deleted(const Context& context) {
  for (const auto& holder : context.outputs.holders()) {
    if (holder.starts_with(deleted_prefix)) expire_deleted(context, holder);
  }
}

}  // namespace hansa::staging
