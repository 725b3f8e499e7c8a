#include "protocol/controller/placement/model_speeds.hpp"

#include <algorithm>
#include <cmath>

#include "hansa/types/job_rights.hpp"
#include "hansa/types/utf8.hpp"

namespace hansa {
namespace {

constexpr std::size_t speed_kinds_max = 16'384;
constexpr std::size_t pools_of_a_kind_max = 64;
constexpr double runs_that_show = 3;
constexpr double runs_remembered = 32;
constexpr double speed_that_shows = 1.1;
constexpr double standard_errors = 3;

// Whether a job's run time shows its model's speed. A job that resumes from a checkpoint does only a part of its work.
bool can_show_speed(const JobRequest& request) {
  return request.resources.per_node.accelerators > 0 && request.resources.pflops == 0 && request.checkpoint.empty() &&
         !request.reclaimable.wished;
}

std::string speed_kind_of(const JobRequest& request) {
  auto name = cut_to_bytes(request.name, 64);
  std::erase_if(name, [](char c) { return c >= '0' && c <= '9'; });
  const auto& size = request.resources;
  return person_of(request) + '\n' + name + '\n' + std::to_string(size.nodes) + 'x' +
         std::to_string(size.per_node.accelerators);
}

}  // namespace

double ModelSpeeds::Sample::variance_of_mean() const {
  return std::max(0.0, squares / runs - mean() * mean()) / (runs - 1);
}

void ModelSpeeds::learn(const JobRequest& request, const SiteName& host, const Outcome& outcome) {
  constexpr std::size_t name_bytes_max = 256;
  const auto elapsed = std::min(outcome.usage.elapsed, request.resources.time_limit);
  if (outcome.state != FinalState::completed || elapsed <= Duration{0} || !can_show_speed(request)) return;
  if (kinds_.size() >= speed_kinds_max)
    std::erase_if(kinds_, [&](const auto& kind) { return kind.second.last_run + speed_kinds_max / 4 < runs_; });
  auto& kind = kinds_[speed_kind_of(request)];
  kind.last_run = ++runs_;
  const std::pair place(host, outcome.where.substr(0, std::min(outcome.where.find('['), name_bytes_max)));
  if (kind.by_pool.size() >= pools_of_a_kind_max && !kind.by_pool.contains(place)) return;
  auto& sample = kind.by_pool[place];
  const auto kept = sample.runs < runs_remembered ? 1 : 1 - 1 / runs_remembered;
  const auto time = std::log(seconds(elapsed));
  sample = {kept * sample.runs + 1, kept * sample.sum + time, kept * sample.squares + time * time};
}

std::vector<ModelSpeed> ModelSpeeds::of(const JobRequest& request, const ModelOf& model_of) const {
  const auto kind = kinds_.empty() || !can_show_speed(request) ? kinds_.end() : kinds_.find(speed_kind_of(request));
  if (kind == kinds_.end()) return {};
  std::map<std::string, Sample> by_model;
  for (const auto& [place, sample] : kind->second.by_pool) {
    auto& all = by_model[model_of(place.first, place.second)];
    all = {all.runs + sample.runs, all.sum + sample.sum, all.squares + sample.squares};
  }
  std::erase_if(by_model, [](const auto& each) { return each.first.empty() || each.second.runs < runs_that_show; });
  if (by_model.size() < 2) return {};
  const auto& slowest =
      std::ranges::max_element(by_model, {}, [](const auto& each) { return each.second.mean(); })->second;
  std::vector<ModelSpeed> speeds;
  for (const auto& [model, sample] : by_model) {
    const auto gain = slowest.mean() - sample.mean();
    const auto scatter = standard_errors * std::sqrt(slowest.variance_of_mean() + sample.variance_of_mean());
    if (gain > std::max(scatter, std::log(speed_that_shows)))
      speeds.push_back({model, std::min(std::round(std::exp(gain) * 100) / 100, speed_factor_max)});
  }
  return speeds;
}

}  // namespace hansa
