#include "src/site/staging/inputs/input_limits.hpp"

#include <limits>

#include "src/site/staging/checkpoints/checkpoint_inputs.hpp"
#include "src/site/staging/store/holders.hpp"
#include "src/site/staging/transfer/progress.hpp"

namespace hansa::staging {

BundleLimits limits_of_inputs(BundleLimits limits, const FetchInputs& command) {
  if (command.checkpoint.empty()) return limits;
  limits.bytes_max = std::numeric_limits<std::uint64_t>::max();
  limits.entries_max *= 2;
  return limits;
}

Status admit_inputs(const Context& context, const FetchInputs& command, const Manifest& inputs) {
  const auto& limits = context.options.input_limits;
  Manifest state;
  Manifest others;
  for (const auto& entry : inputs.entries) {
    const bool is_state = !command.checkpoint.empty() && is_below(command.checkpoint, entry.path);
    (is_state ? state : others).entries.push_back(entry);
  }
  if (auto sound = check_manifest(others, limits, BundleUse::inputs); !sound.ok()) return sound;
  if (state.empty()) return success();
  if (state.entries.size() > limits.entries_max) {
    return refusal({ReasonCode::checkpoint_too_many_files, {{"most", limits.entries_max}}});
  }
  if (auto sound = check_manifest(inputs, limits_of_inputs(limits, command), BundleUse::inputs); !sound.ok())
    return sound;
  const auto bytes_here = bytes_without(state, context.missing_for(owner_name_in(command), chunks_of(state)));
  return context.make_room_for_checkpoint(checkpoint_state_holders(command.run)[0], command.run, state.size_bytes(),
                                          state.size_bytes() - bytes_here);
}

static std::optional<ChunkOwner> guest_of(const Context& context, const FetchInputs& command) {
  return command.origin == context.options.self ? std::nullopt : context.seams.directory.party_of_run(command.run);
}

static Manifest without_checkpoint(Manifest inputs, const FetchInputs& command) {
  std::erase_if(inputs.entries, [&](const ManifestEntry& entry) {
    return !command.checkpoint.empty() && is_below(command.checkpoint, entry.path);
  });
  return inputs;
}

Status reserve_inputs(const Context& context, const FetchInputs& command, const Manifest& inputs,
                      const std::vector<ContentHash>& missing) {
  const auto guest = guest_of(context, command);
  if (!guest) return success();
  std::string list;
  for (const auto& hash : chunks_of(inputs)) list.append(hash.bytes.begin(), hash.bytes.end());
  std::uint64_t bytes = 0;
  auto sizes = chunk_sizes_of(without_checkpoint(inputs, command));
  for (const auto& hash : missing) bytes += sizes[hash];
  if (context.uploads.reserve({run_inputs_holder(command.run), *guest, chunk_hash(list), bytes}) == bytes)
    return success();
  return overloaded({ReasonCode::inputs_beyond_share, {{"site", context.options.self.value}}});
}

void count_inputs(const Context& context, const FetchInputs& command, const Manifest& inputs) {
  if (const auto guest = guest_of(context, command))
    context.owners.held().count(run_inputs_holder(command.run), *guest, chunks_of(without_checkpoint(inputs, command)));
}

}  // namespace hansa::staging
