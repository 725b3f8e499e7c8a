#include "src/site/staging/inputs/shared_inputs.hpp"

#include <fcntl.h>

#include <algorithm>

#include "protocol/wire/codec.hpp"
#include "src/base/os/file_identity.hpp"
#include "src/base/os/input_mark.hpp"
#include "src/base/os/layer_record.hpp"
#include "src/base/os/sparse_file.hpp"
#include "src/files/beneath.hpp"
#include "src/files/chunk.hpp"
#include "src/site/staging/results/folder_records.hpp"

namespace hansa::staging {
namespace {

// Returns the disk space that the files take. Holes do not count, or sparse inputs would enlarge a guest's disk.
Result<std::uint64_t> unpack_layer(const Manifest& layer, const std::string& folder, ChunkSource& source,
                                   const UnpackOptions& options) {
  if (auto done = unpack(layer, folder, source, options); !done) return done.error();
  const auto root = open_folder(folder);
  if (!root) return root.error();
  auto bytes = layer.entries.size() * file_overhead_bytes;
  for (const auto& entry : layer.entries) {
    const auto data = entry.has_holes ? data_bytes_in(open_beneath(root->get(), entry.path, O_RDONLY).get()) : 0;
    bytes += entry.has_holes ? static_cast<std::uint64_t>(data) : entry.size_bytes;
  }
  return bytes;
}

// Files that an earlier daemon began to copy would hide those of the layer. The wrapper needs marks on this disk too.
bool can_lie_over_layer(const std::string& work_folder) {
  const auto work = open_folder(work_folder);
  return work && (LayerRecord::exists_beside(work_folder) || names_in(work->get()).empty()) &&
         set_input_mark(work->get(), ".");
}

}  // namespace

// Without an overlay, a single job is laid out directly: that writes its files once, and already while they arrive.
std::optional<SharedInputs> SharedInputs::plan(const Context& context, const FetchInputs& command,
                                               const JobPayload& payload, const Manifest& inputs,
                                               const UnpackOptions& options) {
  const bool is_guest = command.origin != context.options.self || is_platform_user(command.user);
  const bool gets_overlay = context.options.takes_layers && is_guest;
  const bool gets_copy = command.makes_folder && command.run.job.task != JobId::no_task;
  if (context.seams.volumes == nullptr || (!gets_overlay && !gets_copy)) return std::nullopt;
  auto split = split_inputs(inputs, payload, command);
  if (!split) return std::nullopt;
  split->may_overlay = split->may_overlay && gets_overlay;
  if (!split->may_overlay && !gets_copy) return std::nullopt;
  return SharedInputs(context, command, std::move(*split), options);
}

// The party is a part of the layer's name, so that no party can learn by timing which files another has sent.
SharedInputs::SharedInputs(const Context& context, const FetchInputs& command, InputSplit split,
                           const UnpackOptions& options)
    : context_(&context), split_(std::move(split)), options_(options) {
  auto& directory = context.seams.directory;
  options_.marks_files = split_.may_overlay;
  const auto kind = std::string(options_.exact_modes ? "exact" : "plain") + (options_.marks_files ? " marked" : "");
  wish_ = {.origin = owner_name_in(command),
           .hash = chunk_hash(party_of(command.user) + '\0' + kind + '\0' + encode(split_.layer)),
           .organisation = directory.organisation_of_run(command.run) ? directory.user_of(command.run) : "",
           .bytes = split_.layer.size_bytes() + split_.layer.entries.size() * file_overhead_bytes,
           .user = split_.may_overlay ? std::optional(command.run) : std::nullopt};
}

Result<CachedLayer> SharedInputs::layer(ChunkSource& source) const {
  auto of_daemon = options_;
  of_daemon.owner.reset();
  return context_->seams.volumes->cache().layer(
      wish_, [&](const std::string& folder) { return unpack_layer(split_.layer, folder, source, of_daemon); });
}

std::optional<Manifest> SharedInputs::own_inputs_if_cached() const {
  if (!split_.may_overlay || !context_->seams.volumes->cache().layer(wish_, nullptr)) return std::nullopt;
  return split_.own;
}

bool SharedInputs::lay_out_for_overlay(const std::string& work_folder, ChunkSource& source) const {
  if (!split_.may_overlay || !can_lie_over_layer(work_folder)) return false;
  const auto cached = layer(source);
  if (!cached) return false;
  LayerRecord record{.layer = cached->folder, .bytes = cached->bytes, .files = split_.layer.entries.size()};
  for (const auto& entry : split_.own.entries) record.listed.insert(entry.path);
  drop_layout(context_->options, *wish_.user);
  return record.write_beside(work_folder) && unpack(split_.own, work_folder, source, options_).ok();
}

Fd SharedInputs::open_for_copy(ChunkSource& source) const {
  if (split_.may_overlay) return {};
  const auto cached = layer(source);
  return cached ? open_path_of_folder(cached->folder) : Fd();
}

std::optional<Manifest> inputs_listed_beside(const std::string& work_folder, const Manifest& sent) {
  const auto record = LayerRecord::read_beside(work_folder);
  if (!record) return std::nullopt;
  Manifest listed;
  std::ranges::copy_if(sent.entries, std::back_inserter(listed.entries),
                       [&](const ManifestEntry& entry) { return record->listed.contains(entry.path); });
  return listed;
}

}  // namespace hansa::staging
