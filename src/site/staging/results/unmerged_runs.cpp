#include "src/site/staging/results/unmerged_runs.hpp"

#include "messages/transfers.hpp"
#include "src/files/mounts/unmerged_results.hpp"

namespace hansa::staging {
namespace {

Status keep_unmerged(const Context& context, const std::string& holder, const JobId& job, const Manifest& files) {
  if (const auto owner = context.seams.directory.owner_of(job)) context.outputs.set_owner(holder, *owner);
  if (auto held = context.outputs.put(holder, files); !held) return held;
  return context.outputs.sync({holder}).empty() ? success() : internal_error(ReasonCode::output_list_not_kept);
}

}  // namespace

std::string all_results_holder(const JobId& job) {
  return "all-results-" + file_name(job);
}

std::string first_inputs_holder(const JobId& job) {
  return "first-inputs-" + file_name(job);
}

std::string discarded_holder(const JobId& job) {
  return "discarded-" + file_name(job);
}

Status keep_results(const Context& context, const std::string& holder, const RunKey& run, const Manifest& results) {
  context.count_results(holder, run, results);
  return keep_unmerged(context, holder, run.job, results);
}

Status add_unmerged_run(const Context& context, const RunKey& run, const Manifest& results) {
  const auto holder = all_results_holder(run.job);
  const auto earlier = context.outputs.get(holder);
  const auto all = earlier && *earlier != results ? results_of_both(*earlier, results) : results;
  return keep_results(context, holder, run, all);
}

Status keep_first_inputs(const Context& context, const JobId& job, const Manifest& inputs) {
  const auto holder = first_inputs_holder(job);
  return context.outputs.get(holder) ? success() : keep_unmerged(context, holder, job, inputs);
}

}  // namespace hansa::staging
