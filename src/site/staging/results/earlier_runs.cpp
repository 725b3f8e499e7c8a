#include "src/site/staging/results/earlier_runs.hpp"

#include "protocol/wire/codec.hpp"
#include "src/files/mounts/mount_layout.hpp"
#include "src/files/shared_chunks.hpp"
#include "src/site/staging/checkpoints/checkpoint_inputs.hpp"
#include "src/site/staging/results/handed_on.hpp"
#include "src/site/staging/results/unmerged_runs.hpp"
#include "src/site/staging/run_files/earlier_logs.hpp"

namespace hansa::staging {
namespace {

Result<JobPayload> stored_payload(const Context& context, const JobId& job) {
  return decode<JobPayload>(*context.seams.directory.payload_of(job).value_or(EncodedPayload()));
}

}  // namespace

// A restore loses the list of earlier runs' changes. If the inputs include such changes, all inputs count as changed.
Result<Manifest> earlier_changes(const ManifestBook& outputs, const JobId& job, const Result<JobPayload>& payload) {
  auto all = outputs.get(all_results_holder(job));
  if (all || !payload || !payload->passed_through.has(handed_on_option)) return all;
  return without_folder(files_where(payload->inputs, is_of_work_folder), payload->checkpoint.folder);
}

Result<HandedOn> hand_on(const Context& context, const PullOutputs& command, const Manifest& changes) {
  auto payload = stored_payload(context, command.run.job);
  const auto earlier = earlier_changes(context.outputs, command.run.job, payload);
  const auto all = earlier ? results_of_both(*earlier, changes) : changes;
  if (auto kept = keep_results(context, all_results_holder(command.run.job), command.run, all); !kept)
    return kept.error();
  if (!payload || context.seams.directory.has_ended(command.run.job))
    return HandedOn{.is_whole = changes.changes.left_out.empty()};
  if (auto kept = keep_first_inputs(context, command.run.job, as_submitted(*payload).inputs); !kept)
    return kept.error();
  payload->passed_through.words[handed_on_option] = "1";
  const auto apply = [&](const Manifest& files) {
    return with_changes(*payload, files, command.request->checkpoint, context.options.input_limits);
  };
  auto next = changes.changes.left_out.empty() ? apply(changes) : std::nullopt;
  const bool is_whole = next.has_value();
  if (!next) next = apply(files_where(changes, selected_by(named_results(*command.request, *payload))));
  if (!next) return HandedOn{.is_whole = false, .lacks_results = true};
  return HandedOn{.payload = encode_for_award(*next), .bundle_bytes = bundle_bytes_of(*next), .is_whole = is_whole};
}

Status keep_final_results(const Context& context, const PullOutputs& command, const Manifest& of_last_run) {
  const auto holder = all_results_holder(command.run.job);
  const auto payload = stored_payload(context, command.run.job);
  const auto earlier = earlier_changes(context.outputs, command.run.job, payload);
  if (!earlier)
    return command.request->home->is_remote ? add_unmerged_run(context, command.run, of_last_run) : success();
  return keep_results(context, holder, command.run,
                      final_results(payload ? *payload : JobPayload{.outputs = {"*", ".*"}},
                                    without_folder(*earlier, command.request->checkpoint), of_last_run));
}

Status drop_earlier_state(const Context& context, const RunKey& run, const std::string& checkpoint) {
  const auto holder = all_results_holder(run.job);
  const auto all = context.outputs.get(holder);
  if (!all) return success();
  const auto rest = without_folder(*all, checkpoint);
  return rest == *all ? success() : keep_results(context, holder, run, rest);
}

Status keep_logs(const Context& context, const RunKey& run, const Manifest& results) {
  EarlierLogs logs(context.outputs, run.job);
  logs.add(run.epoch, results);
  return keep_results(context, earlier_logs_holder(run.job), run, logs.manifest());
}

JobPayload submitted_payload(const ManifestBook& outputs, const JobId& job, JobPayload payload) {
  payload = as_submitted(std::move(payload));
  payload.passed_through.words.erase(handed_on_option);
  const auto first = outputs.get(first_inputs_holder(job));
  // A job that was submitted from a remote folder, such as a laptop's, keeps the folder as its runs have left it.
  const auto& options = payload.passed_through;
  if (!first || (options.has(merged_by_user_option) && !options.hands_on)) return payload;
  payload.inputs = files_where(std::move(payload.inputs), std::not_fn(is_of_work_folder));
  append_entries(files_where(*first, is_of_work_folder), payload.inputs);
  return payload;
}

}  // namespace hansa::staging
