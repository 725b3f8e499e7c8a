// What Slurm says of its load and of when something would start, for the planner.
#include <algorithm>

#include "messages/preemption.hpp"
#include "src/backends/slurm/slurm_supervisor.hpp"
#include "src/backends/slurm/waiting_owners.hpp"

namespace hansa {
namespace {

// sbatch --test-only costs Slurm a look at its whole schedule.
constexpr Duration outlook_interval = std::chrono::seconds(30);

// One unit, a quarter of the pool, all of it.
Shape shape_of(const Pool& pool, int size) {
  const auto per_node = std::max(1u, pool.units_per_node());
  const auto all = std::max<std::uint64_t>(1, pool.units());
  const auto units = size == 0 ? 1 : size == 1 ? std::max<std::uint64_t>(1, all / 4) : all;
  const auto nodes = static_cast<std::uint32_t>((units + per_node - 1) / per_node);
  const auto each = static_cast<std::uint32_t>((units + nodes - 1) / nodes);
  return {nodes,
          pool.has_accelerators() ? NodeResources{.accelerators = each, .cores = 1} : NodeResources{.cores = each}};
}

// "AssocMaxSubmitJobLimit" of "sbatch: error: AssocMaxSubmitJobLimit;sbatch: error: Batch job submission failed: …".
std::string first_error(std::string_view problem) {
  constexpr std::string_view mark = "error: ";
  if (const auto at = problem.find(mark); at != problem.npos) problem.remove_prefix(at + mark.size());
  return std::string(problem.substr(0, problem.find(';')));
}

}  // namespace

void SlurmSupervisor::report_load() {
  std::set<RunKey> ours;
  for (const auto& [key, run] : runs_) ours.insert(key);
  for (const auto& job : state_.jobs) {  // whose end Slurm is about to notice: the next run may be submitted
    const auto run = job.phase() == slurm::JobPhase::on_nodes ? run_of_slurm_job(job.name) : std::nullopt;
    if (run && !ours.contains(*run) && see(*run).standing == SlurmStanding::ended) ours.insert(*run);
  }
  clock_.update(boottime_us(), wall_ms());
  state_.now_s = wall_ms() / 1'000;
  auto report = load_of(pools_, state_, own_, ours, clock_);
  add_waiting_owners(pools_, state_, own_, preemption().is_on, report);
  for (const auto& job : state_.jobs) {
    const auto run = job.state == "SUSPENDED" ? run_of_slurm_job(job.name) : std::nullopt;
    if (run && runs_.contains(*run)) report.troubles[*run] = to_text(Reason(ReasonCode::slurm_suspended));
  }
  add_avoided_nodes(report);
  report.offer = offer_;
  report.access = access_.of_pools(pools_, settings_.site);
  report.access.account_holders = accounts_.holders_if_all_taken();
  for (const auto& [key, run] : runs_) {
    if (run.submission && !run.failure.empty())
      report.waits.push_back({.run = key, .reason = first_error(run.failure)});
  }
  for (const auto& [question, outlook] : outlooks_) {
    if (question.first >= report.pools.size() || !report.pools[question.first].others_wait) continue;
    auto& pool = report.pools[question.first];
    // A queue that was long some minutes ago is probably still long.
    const auto age = std::chrono::floor<std::chrono::minutes>(now() - outlook.asked);
    (question.second == 0   ? pool.small
     : question.second == 1 ? pool.middle
                            : pool.large) = outlook.start > outlook.asked ? outlook.start + age : outlook.start;
  }
  // That a run still waits is news: the planner frees its units only when it has waited for a while.
  if (load_told_ && report == load_ && report.waits.empty()) return;
  load_ = report;
  load_told_ = true;
  ShimBackend::tell(std::move(report));
}

// Only of pools where somebody waits: in an idle one our own timetable knows. An idle site asks all questions once, and
// from then on only the one with the oldest answer.
void SlurmSupervisor::ask_outlook() {
  std::vector<OutlookQuestion> questions;
  for (std::size_t pool = 0; pool < load_.pools.size(); ++pool) {
    const bool has_queue = load_.pools[pool].others_wait && load_.pools[pool].nodes_usable > 0;
    for (const int size : {0, 1, 2}) {
      if (has_queue) questions.emplace_back(pool, size);
      if (!has_queue) outlooks_.erase({pool, size});
    }
  }
  if (questions.empty() || asking_outlook_ || now() < outlook_at_) return;
  if (round_.is_idle) {
    const auto asked = [this](const OutlookQuestion& each) { return outlooks_[each].asked; };
    const auto oldest = asked(std::ranges::min(questions, {}, asked));
    std::erase_if(questions, [&](const OutlookQuestion& each) { return asked(each) != oldest; });
  }
  asking_outlook_ = true;
  ask_next_outlook(std::move(questions));
}

void SlurmSupervisor::ask_next_outlook(std::vector<std::pair<std::size_t, int>> questions) {
  if (questions.empty()) {
    asking_outlook_ = false;
    outlook_at_ = now() + outlook_interval;
    if (!round_.under_way && !trouble_since_ && in_charge()) report_load();
    return;
  }
  const auto pool = questions.back().first;
  const auto size = questions.back().second;
  questions.pop_back();
  if (pool >= pools_.pools.size()) return ask_next_outlook(std::move(questions));
  runner_.run(commands_.when(pools_.partitions[pool], shape_of(pools_.pools[pool], size), settings_.site,
                             std::chrono::hours(1)),
              [this, pool, size, rest = std::move(questions)](const CommandResult& result) {
                const auto start = slurm::parse_test_only(result.err + result.out);
                outlooks_[{pool, size}] = {now(), start ? clock_.instant_of(*start) : Instant{}};
                ask_next_outlook(rest);
              });
}

}  // namespace hansa
