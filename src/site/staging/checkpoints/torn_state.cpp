#include "src/site/staging/checkpoints/torn_state.hpp"

#include <algorithm>
#include <map>

#include "messages/transfers.hpp"
#include "src/files/chunk.hpp"
#include "src/files/file_history.hpp"
#include "src/files/log_names.hpp"
#include "src/files/paths.hpp"
#include "src/site/staging/checkpoints/checkpoint_inputs.hpp"
#include "src/site/staging/checkpoints/model_files.hpp"
#include "src/site/staging/checkpoints/numbered_saves.hpp"

namespace hansa::staging {

static std::int64_t rested_ms_of(const KilledRun& killed) {
  return killed.at.unix_ms - killed.rest / std::chrono::milliseconds(1);
}

// Whether the file begins with all that it had before, as a log does. A file that is saved anew does not.
static bool has_only_grown(const ManifestEntry& before, const ManifestEntry& after, ChunkStore& chunks) {
  if (before.chunks.empty() || after.size_bytes <= before.size_bytes) return false;
  const auto last = before.chunks.size() - 1;
  if (last >= after.chunks.size() || !std::equal(before.chunks.begin(), before.chunks.end() - 1, after.chunks.begin()))
    return false;
  const auto bytes = chunks.read(after.chunks[last]);
  return bytes && chunk_hash(std::string_view(*bytes).substr(0, before.size_bytes - (last * chunk_bytes_max))) ==
                      before.chunks.back();
}

static Manifest files_in_doubt(Manifest files, const NumberedSaves& saves, const SaveEvidence& evidence,
                               ChunkStore& chunks) {
  std::map<std::string_view, const ManifestEntry*> earlier;
  for (const auto& entry : evidence.whole.entries) earlier[entry.path] = &entry;
  std::erase_if(files.entries, [&](const ManifestEntry& entry) {
    const auto same = earlier.find(entry.path);
    return saves.complete_files.contains(entry.path) || evidence.is_log(entry.path) ||
           (same != earlier.end() && has_only_grown(*same->second, entry, chunks));
  });
  return files;
}

Result<Reason> keep_whole_part(Manifest& left, const SaveEvidence& evidence, ChunkStore& chunks) {
  const auto is_live = [&](const std::string& path) {
    return is_named_as_log(path) || evidence.is_log(path) || evidence.was_rewritten(path);
  };
  const WallTime rested{evidence.killed ? rested_ms_of(*evidence.killed) : INT64_MAX};
  const auto saves = judge_numbered_saves(left, evidence.whole, is_live, rested);
  Reason remark;
  for (const auto& [folder, has_predecessor] : saves.unfinished) {
    remark = {ReasonCode::checkpoint_unfinished, {{"path", in_quotes(folder)}}};
    if (!has_predecessor) return refusal(remark);
    std::erase_if(left.entries, [&](const ManifestEntry& entry) { return is_below(folder, entry.path); });
  }
  auto in_doubt = files_in_doubt(left, saves, evidence, chunks);
  if (const auto* cut = find_short_numbered_model(in_doubt, evidence.whole)) {
    remark = {ReasonCode::checkpoint_unfinished, {{"path", in_quotes(cut->path)}}};
    const auto paths = paths_of_save(*cut, left);
    for (auto* files : {&left, &in_doubt})
      std::erase_if(files->entries, [&](const ManifestEntry& entry) { return paths.contains(entry.path); });
  }
  if (const auto* shrunken = find_shrunken_model(in_doubt, evidence.whole, evidence.rejected))
    return refusal({ReasonCode::checkpoint_unfinished, {{"path", in_quotes(shrunken->path)}}});
  const auto* torn = evidence.killed ? find_torn_file(in_doubt, evidence.whole, *evidence.killed) : nullptr;
  if (torn != nullptr) return refusal({ReasonCode::checkpoint_torn, {{"path", in_quotes(torn->path)}}});
  return remark;
}

const ManifestEntry* find_torn_file(const Manifest& left, const Manifest& whole, const KilledRun& killed) {
  std::map<std::string, const ManifestEntry*> earlier;
  std::map<std::string, std::uint64_t> least_bytes;
  for (const auto& entry : whole.entries) {
    earlier[entry.path] = &entry;
    auto& least = least_bytes.try_emplace(without_digits(entry.path), entry.size_bytes).first->second;
    least = std::min(least, entry.size_bytes);
  }
  const auto rested_ms = rested_ms_of(killed);
  for (const auto& entry : left.entries) {
    if (entry.kind != EntryKind::file || is_named_as_log(entry.path)) continue;
    const auto* same = earlier[entry.path];
    if (same != nullptr && same->chunks == entry.chunks) continue;
    const auto bytes_before = same != nullptr ? same->size_bytes : least_bytes[without_digits(entry.path)];
    const bool has_shrunk = entry.size_bytes < bytes_before - bytes_before / 10;
    const bool is_fresh = entry.modified_ns.value_or(0) / 1'000'000 > rested_ms;
    // A shrunken file is suspect even if old: a save can stall, for example while it gathers weights from other nodes.
    if (killed.has_recent_copy ? is_fresh || has_shrunk : is_fresh && has_shrunk) return &entry;
  }
  return nullptr;
}

}  // namespace hansa::staging
