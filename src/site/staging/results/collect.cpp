#include "src/site/staging/results/collect.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <set>

#include "hansa/types/reason.hpp"
#include "hansa/types/sessions/workspace.hpp"
#include "protocol/wire/codec.hpp"
#include "src/files/beneath.hpp"
#include "src/files/chunk.hpp"
#include "src/files/folder_changes.hpp"
#include "src/files/inputs/link_rewrite.hpp"
#include "src/files/manifest_size.hpp"
#include "src/files/mounts/mount_files.hpp"
#include "src/files/mounts/mount_layout.hpp"
#include "src/files/paths.hpp"
#include "src/files/stream_path.hpp"
#include "src/site/staging/inputs/shared_inputs.hpp"
#include "src/site/staging/results/surplus.hpp"
#include "src/site/staging/results/temporary_home.hpp"
#include "src/site/staging/run_files/run_stream.hpp"

namespace hansa::staging {
namespace {

bool lies_in(const std::string& folder, const std::string& path) {
  return folder.empty() || (path.starts_with(folder) && path.size() > folder.size() && path[folder.size()] == '/');
}

bool is_dev_null(const std::string& named) {
  const auto place = place_of_stream(named);
  return place.ok() && place->empty();
}

// Libraries such as wandb link their own log in the home's cache into the job's folder. It is no result of the job.
bool is_link_to_cached_log(int root, const std::string& path) {
  std::array<char, PATH_MAX> bytes{};
  const auto size = ::readlinkat(root, path.c_str(), bytes.data(), bytes.size());
  const std::string_view target(bytes.data(), size > 0 ? static_cast<std::size_t>(size) : 0);
  return target.ends_with(".log") && target.find("/.cache/") != std::string_view::npos;
}

// Its user knows a mount by its path.
void name_by_mounts(const std::map<std::string, std::string>& options, MissingResults& missing) {
  for (auto& one : missing.named) {
    const auto place = one.path.substr(0, one.path.find('/', one.path.find('/') + 1));
    const auto shown = options.find(std::string(shown_at_option) + place);
    if (shown != options.end()) one.path.replace(0, place.size(), shown_path(shown->second));
  }
}

class Collection {
 public:
  Collection(const WantedOutputs& wanted, const BundleLimits& limits, ChunkSink& sink)
      : wanted_(wanted), limits_(limits), sink_(sink) {}

  Status add_stream(const Result<Fd>& file, std::string_view entry_path, bool even_if_empty);
  Status add_files(const Result<std::string>& folder, const std::vector<Glob>& globs);
  Status add_home(const std::string& home) {
    return collect_home(home, limits_, sink_, collected_.manifest, collected_.missing);
  }
  std::vector<Glob> usable_globs();
  Result<Collected> finish();

 private:
  void miss(const std::string& path, Reason why) {
    collected_.missing.add(missing_file(path.empty() ? "." : path, std::move(why)));
  }
  void miss(const ManifestEntry& entry, const Reason& why) {
    note_left_out(collected_.manifest.changes, entry.path);
    miss_entry(collected_.missing, entry.path, why, wanted_);
  }
  bool is_of_dataset(const std::string& path) const {
    return std::ranges::any_of(wanted_.dataset_folders,
                               [&](const auto& folder) { return lies_in(folder, path + "/"); });
  }
  void note_unused(int root, const std::vector<Glob>& globs, const WalkedTree& tree);
  void leave_out_surplus(std::vector<ManifestEntry>& found);
  std::uint64_t share_for(std::uint64_t bytes) const;
  WalkOptions walk_options(const std::vector<Glob>& globs, const Manifest* inputs);
  void fit_list();

  const WantedOutputs& wanted_;
  const BundleLimits& limits_;
  ChunkSink& sink_;
  Collected collected_;
  Surplus surplus_{limits_};
};

Status Collection::add_stream(const Result<Fd>& file, std::string_view entry_path, bool even_if_empty) {
  ManifestEntry entry{.path = std::string(entry_path), .mode = 0644};
  if (!file.ok()) {
    if (file.error().kind == ErrorKind::refused) miss(entry, reason_of(file.error()));
    return success();
  }
  struct stat facts {};
  const auto size = ::fstat(file->get(), &facts) == 0 ? static_cast<std::uint64_t>(facts.st_size) : 0;
  if (size > limits_.bytes_max) {
    miss(entry, {ReasonCode::file_too_large, {{"most_bytes", limits_.bytes_max}}});
    return success();
  }
  if (share_for(size) < size) return miss(entry, wanted_.beyond_share), success();
  auto packed = pack_file(file->get(), entry, sink_);
  if (!packed.ok() && packed.error().kind != ErrorKind::refused) return packed;
  if (!packed.ok()) miss(entry, without_path(reason_of(packed.error())));
  if (packed.ok() && (entry.size_bytes > 0 || even_if_empty)) collected_.manifest.entries.push_back(std::move(entry));
  return success();
}

std::vector<Glob> Collection::usable_globs() {
  std::vector<Glob> globs;
  for (const auto& pattern : wanted_.globs) {
    auto glob = Glob::parse(pattern);
    if (glob.ok()) {
      globs.push_back(std::move(glob).value());
    } else {
      miss(pattern, quoting(ReasonCode::file_refused, "why", reason_of(glob.error())));
    }
  }
  return globs;
}

Status Collection::add_files(const Result<std::string>& folder, const std::vector<Glob>& globs) {
  auto root = folder.ok() ? open_folder(*folder) : Result<Fd>(folder.error());
  if (root.ok() && wanted_.changed_in_copy != nullptr)
    root = open_beneath(root->get(), workspace_files, O_RDONLY | O_DIRECTORY);
  if (!root.ok()) {
    for (const auto& glob : globs) {
      miss(glob.pattern(), quoting(ReasonCode::file_unreadable, "error", reason_of(root.error())));
    }
    return success();
  }
  auto limits = limits_;
  limits.entries_max += Surplus::walked_max;
  const auto listed = wanted_.unless_in != nullptr ? inputs_listed_beside(*folder, *wanted_.unless_in) : std::nullopt;
  const auto* inputs = listed ? &*listed : wanted_.unless_in;
  auto tree = walk_tree(root->get(), globs, limits, walk_options(globs, inputs));
  make_own_links_relative(*folder, tree.found);
  make_mount_links_relative(wanted_.options, tree.found);
  for (auto& entry : tree.found) {
    if (!wanted_.sent_from.empty())
      entry.target = relative_target(wanted_.sent_from, entry.path, entry.target).value_or(entry.target);
  }
  note_unused(root->get(), globs, tree);
  if (inputs != nullptr && !wanted_.has_stream_files) {  // else the run had no copy
    collected_.manifest.changes =
        find_changes(root->get(), *inputs, listed ? layout_of_marks : wanted_.layout, tree.found);
  }
  std::erase_if(collected_.manifest.changes.deleted, [this](const std::string& path) { return is_of_dataset(path); });
  leave_out_surplus(tree.found);
  if (wanted_.only_if_whole && !collected_.manifest.changes.left_out.empty()) return success();
  auto packed = pack_found(root->get(), std::move(tree), limits, sink_, true);
  if (!packed.ok()) return packed.error();
  collected_.manifest.shared_chunks = std::move(packed->manifest.shared_chunks);
  for (const auto& refused : packed->refused) {
    auto why = without_path(refused.why);
    if (why.code == ReasonCode::link_leaves_folder && is_link_to_cached_log(root->get(), refused.path)) continue;
    const bool holds_data = why.code != ReasonCode::file_kind_refused && why.code != ReasonCode::link_leaves_folder;
    if (holds_data) note_left_out(collected_.manifest.changes, refused.path);
    miss(refused.path, std::move(why));
  }
  for (auto& entry : packed->manifest.entries) collected_.manifest.entries.push_back(std::move(entry));
  return success();
}

// Before any of it is read. The streams are in already.
void Collection::leave_out_surplus(std::vector<ManifestEntry>& found) {
  surplus_.fit_limits(found, collected_.manifest);
  std::uint64_t bytes = 0;
  for (const auto& entry : found) bytes += entry.size_bytes;
  surplus_.fit_bytes(found, share_for(bytes), wanted_.beyond_share);
  surplus_.tell(collected_.missing, collected_.manifest.changes);
}

// How many of so many further bytes fit.
std::uint64_t Collection::share_for(std::uint64_t bytes) const {
  const auto taken = collected_.manifest.size_bytes();
  return wanted_.reserve ? std::max(wanted_.reserve(taken + bytes), taken) - taken : bytes;
}

// Files that were sent are always compared.
WalkOptions Collection::walk_options(const std::vector<Glob>& globs, const Manifest* inputs) {
  std::set<std::string_view> sent;
  if (inputs != nullptr) {
    for (const auto& entry : inputs->entries) sent.insert(entry.path);
  }
  return {.ignores = [this, &globs, sent = std::move(sent)](const std::string& path, bool is_folder) {
    if (wanted_.changed_in_copy != nullptr && !wanted_.changed_in_copy->contains(path)) return true;
    if (is_folder) return std::ranges::count(wanted_.dataset_folders, path) > 0;
    return !sent.contains(path) && std::ranges::any_of(globs, [&](const Glob& glob) { return glob.matches(path); }) &&
           surplus_.skips(path);
  }};
}

// A path that was named counts as missing, a pattern may match nothing. What lies in a refused folder was not looked
// at, and the folder is named.
void Collection::note_unused(int root, const std::vector<Glob>& globs, const WalkedTree& tree) {
  for (std::size_t i = 0; i < globs.size(); ++i) {
    if (tree.glob_used[i] || is_of_dataset(globs[i].pattern())) continue;
    const auto& pattern = globs[i].pattern();
    if (pattern == "*" || pattern == ".*") continue;  // "whatever it makes" expects no file
    if (!globs[i].is_plain_path()) {
      collected_.unmatched.add({ReasonCode::output_unmatched, {{"pattern", shown_path(pattern)}}});
      continue;
    }
    const bool told = std::any_of(tree.refused.begin(), tree.refused.end(),
                                  [&](const Refused& refused) { return lies_in(refused.path, pattern); });
    if (told) continue;
    const bool behind_link = !open_beneath(root, pattern, O_PATH).valid() && errno == ELOOP;
    miss(pattern, behind_link ? ReasonCode::file_behind_link : ReasonCode::file_not_made);
  }
}

// The list travels as one chunk.
void Collection::fit_list() {
  auto& entries = collected_.manifest.entries;
  auto& changes = collected_.manifest.changes;
  const auto fits = [&] { return encode(collected_.manifest).size() <= chunk_bytes_max; };
  if (fits()) return;
  drop_times(collected_.manifest);  // results matter more
  if (fits()) return;
  if (changes.is_listed) {
    miss(".", {ReasonCode::file_list_full, {{"most_bytes", chunk_bytes_max}}});
    changes = {.is_listed = true, .left_out = {""}};
  }
  const std::uint64_t reserve = changes.is_listed ? 65'536 : 16;  // for the names of what is left out
  const auto room = chunk_bytes_max - reserve - encoded_bytes({.shared_chunks = collected_.manifest.shared_chunks});
  const auto listed_bytes = [](const ManifestEntry& entry) { return encode(Manifest{{entry}}).size(); };
  surplus_.fit(entries, room, listed_bytes, {ReasonCode::file_list_full, {{"most_bytes", chunk_bytes_max}}});
  surplus_.tell(collected_.missing, changes);
}

Result<Collected> Collection::finish() {
  auto& manifest = collected_.manifest;
  if (wanted_.is_incomplete) {
    manifest.changes.is_listed = true;
    note_left_out(manifest.changes, "");
  }
  // A manifest without entries is not sent.
  if (manifest.empty() &&
      (!manifest.changes.deleted.empty() || !wanted_.dataset_folders.empty() || wanted_.is_incomplete))
    manifest.entries.push_back({.path = std::string(stdout_entry)});
  fit_list();
  for (const auto& one : leave_out_unsound(manifest, limits_, BundleUse::outputs)) miss(one.path, one.why.why());
  name_by_mounts(wanted_.options, collected_.missing);
  if (manifest.empty()) return std::move(collected_);
  const auto encoded = encode(manifest);
  const auto hash = chunk_hash(encoded);
  const auto stored = sink_.put(hash, encoded);
  if (stored.ok()) {
    collected_.hash = hash;
    collected_.bytes = manifest.size_bytes();
  } else if (stored.error().kind == ErrorKind::refused) {
    for (const auto& entry : manifest.entries) miss(entry, reason_of(stored.error()));
    manifest = {};
  } else {
    return stored.error();
  }
  return std::move(collected_);
}

}  // namespace

MissingResult missing_file(const std::string& path, Reason why) {
  constexpr std::size_t shown_bytes_max = 1024;
  return {shown_path(path, shown_bytes_max), std::move(why)};
}

void miss_entry(MissingResults& missing, const std::string& path, const Reason& why, const WantedOutputs& wanted) {
  const bool is_out = path == stdout_entry;
  if (!is_out && path != stderr_entry) return missing.add(missing_file(path, why));
  const auto& named = is_out ? wanted.stdout_path : wanted.stderr_path;
  if (named.empty()) return missing.add({is_out ? "stdout" : "stderr", why});
  if (!is_dev_null(named)) missing.add(missing_file(named, why));
}

void miss_all(const Manifest& outputs, const Error& error, const WantedOutputs& wanted, MissingResults& missing) {
  const auto why = quoting(ReasonCode::file_not_stored, "error", reason_of(error));
  for (const auto& entry : outputs.entries) miss_entry(missing, entry.path, why, wanted);
}

WantedOutputs wanted_outputs(const JobPayload& payload) {
  return {.globs = payload.outputs,
          .stdout_path = payload.stdout_path,
          .stderr_path = payload.stderr_path,
          .sent_from = payload.passed_through.sent_from.value_or(""),
          .options = payload.passed_through.words};
}

Result<Collected> collect_outputs(RunFolders& folders, const RunKey& run, const WantedOutputs& wanted,
                                  const BundleLimits& limits, ChunkSink& sink) {
  const auto needs_file = [&](const std::string& named) {
    return !wanted.has_stream_files && !named.empty() && !is_dev_null(named);
  };
  Collection collection(wanted, limits, sink);
  auto added =
      collection.add_stream(open_stream(folders, run, LogStream::out), stdout_entry, needs_file(wanted.stdout_path));
  if (added.ok()) {
    added =
        collection.add_stream(open_stream(folders, run, LogStream::err), stderr_entry, needs_file(wanted.stderr_path));
  }
  const auto globs = collection.usable_globs();
  const auto folder = globs.empty() ? Result<std::string>(std::string()) : folders.folder_of(run);
  const bool keeps_files = !folder.ok() || !folder->empty();  // simulated machines have none
  if (added.ok() && !globs.empty() && keeps_files) added = collection.add_files(folder, globs);
  if (added.ok() && wanted.with_home) added = collection.add_home(folders.home_of(run));
  if (!added.ok()) return added.error();
  return collection.finish();
}

}  // namespace hansa::staging
