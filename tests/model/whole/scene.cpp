#include "tests/model/whole/scene.hpp"

#include <charconv>

namespace hansa::model {
namespace {

using std::chrono::seconds;

Submission job(std::uint32_t cores, Duration lease = Duration{0}) {
  JobRequest request{.name = "x", .user = "mei"};
  request.resources.per_node.cores = cores;
  request.resources.time_limit = seconds(60);
  if (lease > Duration{0}) {
    request.on_partition = OnPartition::rerun;
    request.lease = lease;
  }
  return {.request = std::move(request)};
}

Submission with_files(Submission submission) {
  submission.request.edit().bundle_bytes = 1;
  return submission;
}

Submission only_at(const std::string& site, Submission submission) {
  submission.request.edit().wishes.sites = {SiteName{site}};
  return submission;
}

Submission training(std::uint32_t cores) {
  auto submission = job(cores);
  auto& request = submission.request.edit();
  request.requeue = request.reclaimable.wished = true;
  request.checkpoint = "state";
  return submission;
}

Submission array_of(std::int32_t tasks, std::uint32_t parallel, Submission submission) {
  for (std::int32_t task = 0; task < tasks; ++task) submission.array.tasks.push_back(task);
  submission.array.parallel_max = parallel;
  return submission;
}

bool take_number(std::string_view& text, std::uint32_t& value) {
  if (text.empty() || text.front() != ':') return false;
  text.remove_prefix(1);
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc()) return false;
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  return true;
}

}  // namespace

std::string to_text(const Twist& twist) {
  return std::string(to_word(twist.kind)) + ":" + std::to_string(twist.site) + ":" + std::to_string(twist.at);
}

std::optional<Twist> twist_from(std::string_view text) {
  for (std::size_t kind = 0; kind < twist_kinds; ++kind) {
    Twist twist{.kind = static_cast<TwistKind>(kind)};
    const auto word = to_word(twist.kind);
    if (!text.starts_with(word) || text.substr(word.size(), 1) != ":") continue;
    text.remove_prefix(word.size());
    std::uint32_t site = 0;
    if (!take_number(text, site) || !take_number(text, twist.at) || !text.empty()) return std::nullopt;
    twist.site = static_cast<std::uint8_t>(site);
    return twist;
  }
  return std::nullopt;
}

const std::vector<Scene>& all_scenes() {
  static const std::vector<Scene> scenes = {
      {.name = "away", .about = "a job that fits at the other site only", .cores = {1, 4}, .story = {job(4)}},
      {.name = "home", .about = "a job that runs at home", .cores = {4, 4}, .story = {with_files(job(4))}},
      {.name = "overflow",
       .about = "two jobs, and room for one at each site",
       .cores = {4, 4},
       .story = {job(4), with_files(job(4))}},
      {.name = "array",
       .about = "an array of three tasks, two at a time, that fits at the other site only",
       .cores = {1, 4},
       .story = {array_of(3, 2, job(2))}},
      {.name = "lease",
       .about = "a job under a lease that fits at the other site only",
       .cores = {1, 4},
       .story = {job(4, seconds(20))}},
      {.name = "reclaim",
       .about = "two trainings borrow a node, and its owner wants half of it",
       .cores = {1, 4},
       .story = {training(2), training(2)},
       .owners_job = only_at("b", job(2))},
      {.name = "too-large",
       .about = "an owner wants a whole node, on which a firm job runs for a while beside a training",
       .cores = {1, 4},
       .story = {job(2), training(2)},
       .run_times = {seconds(8)},
       .owners_job = only_at("b", job(4))},
      // A core costs 0.01 a second, so a run on four can cost 2.40.
      {.name = "budget",
       .about = "a job at each site, and money for one at a time",
       .cores = {4, 4},
       .story = {only_at("a", job(4)), only_at("b", job(4))},
       .finances = {{.budget = 3}, {}}},
      {.name = "forgotten",
       .about = "a job at the other site, and after a restore another that wants its money",
       .cores = {4, 4},
       .story = {only_at("b", job(4))},
       .run_times = {seconds(9)},  // it still runs when the restored site takes the other job
       .finances = {{.budget = 3}, {}},
       .after_restore = job(4)},
      {.name = "credit",
       .about = "two jobs at the other site, and credit for one at a time",
       .cores = {1, 8},
       .story = {job(4), job(4)},
       .finances = {{}, {.credit_limit = 3}}},
      {.name = "paid-lease",
       .about = "a job with a budget that runs for longer than its lease",
       .cores = {1, 4},
       .story = {job(4, seconds(20))},
       .run_times = {seconds(25)},
       .finances = {{.budget = 5}, {}}},
      {.name = "move",
       .about = "a job with a budget that waits at home, and moves when the other site has room",
       .cores = {4, 4},
       .story = {only_at("a", job(4)), only_at("b", job(4)), job(4)},
       .run_times = {seconds(20)},
       .finances = {{.budget = 7.3}, {}}},
      {.name = "slurm",
       .about = "a paid job at each of two sites whose runs outlive a restore",
       .cores = {4, 4},
       .story = {only_at("a", job(4)), only_at("b", job(4))},
       .run_times = {seconds(50), seconds(50)},
       .finances = {{.budget = 5}, {}},
       .has_slurm = true},
      {.name = "rental",
       .about = "a node that is rented for two days, a job of each site for it, and further offers of it",
       .cores = {1, 4},
       .story = {job(4)},
       .finances = {{.budget = 3}, {}},
       .rents = true},
      {.name = "liar",
       .about = "a job at a host that charges twice the price of its bid",
       .cores = {1, 4},
       .story = {job(4)},
       .finances = {{.budget = 3}, {.lies = true}}},
      {.name = "centres",
       .about = "a job that fits only in another region, behind two centres",
       .cores = {1, 4},
       .story = {job(4)},
       .has_centres = true},
      {.name = "centres-paid",
       .about = "a job with a budget behind two centres, which runs for longer than its lease",
       .cores = {1, 4},
       .story = {job(4, seconds(20))},
       .run_times = {seconds(25)},
       .finances = {{.budget = 9}, {}},
       .has_centres = true},
  };
  return scenes;
}

}  // namespace hansa::model
