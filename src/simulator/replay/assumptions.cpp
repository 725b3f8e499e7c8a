#include "src/simulator/replay/assumptions.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <cmath>

#include "hansa/types/translation.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/simulator/replay/lending.hpp"
#include "src/simulator/replay/requests.hpp"

namespace hansa::replay {
namespace {

constexpr int drawn_users = 20;

// Parses "patient=0.5" or "patient=50%". "reclaimable=0.5" returns no Wish, since it combines with any of them.
std::pair<std::optional<Wish>, double> share_in(const std::string& text) {
  const auto wish = wish_called(text.substr(0, text.find('=')));
  auto amount = text.substr(text.find('=') + 1);
  const bool is_percent = amount.ends_with('%');
  if (is_percent) amount.pop_back();
  const auto share = number_in(amount).value_or(-1) / (is_percent ? 100 : 1);
  if ((!wish && !text.starts_with("reclaimable=")) || share < 0 || share > 1)
    throw BadInput(
        tr("--wish {}: write cheapest, greenest, local, patient or reclaimable with a share, as in patient=0.5", text));
  return {wish, share};
}

// Returns each wish of --wish with its cumulative share, so that one random number can pick a wish.
std::vector<std::pair<Wish, double>> shares_of(const client::Args& args, double& reclaimable, std::string& method) {
  std::vector<std::pair<Wish, double>> shares;
  double sum = 0;
  for (const auto& [name, list] : args.given) {
    for (const auto& item : split(name == "wish" ? list : "", ',')) {
      const auto [wish, share] = share_in(item);
      if (!wish) {
        reclaimable = share;
        continue;
      }
      shares.emplace_back(*wish, sum += share);
      method +=
          fmt::format(" {:g} % of the jobs are drawn to be {}.", 100 * share, wish_words[static_cast<int>(*wish)]);
    }
  }
  if (sum > 1.000'001) throw BadInput(tr("the shares of --wish add up to more than 1"));
  return shares;
}

}  // namespace

void set_limits(Trace& trace, const std::optional<std::string>& limits, Rng rng, std::string& method) {
  const auto most = !limits || limits == "exact" ? 1 : number_in(*limits).value_or(0);
  if (most < 1 || most > 1'000) throw BadInput(tr("--limits must be exact, or a factor from 1 to 1000"));
  method += !limits     ? " Time limits are the trace's, else exact."
            : most == 1 ? " Time limits are exact."
                        : fmt::format(" Each user over-states all limits by one drawn factor from 1 to {}.", most);
  if (std::any_of(trace.jobs.begin(), trace.jobs.end(), [](const auto& job) { return job.user.empty(); }))
    method += fmt::format(" Jobs without a user get one of {} drawn users of their site.", drawn_users);
  if (!trace.speeds.empty()) method += " Jobs state the speeds of models, and their limits allow for the slowest.";
  std::map<std::string, double> factors;
  for (auto& job : trace.jobs) {
    if (job.user.empty()) job.user = fmt::format("drawn-{}-{}", job.home, rng.below(drawn_users));
    const auto factor = factors.try_emplace(job.user, 1 + (most - 1) * rng.unit()).first->second;
    const auto stretch = slowest_run_factor(trace, job);
    const auto limit_s = std::max(limits ? 0 : job.limit_s * stretch, std::floor(job.run_s * factor * stretch) + 1);
    job.limit_s = std::min(limit_s, trace_seconds_max);
  }
}

void draw_wishes(Trace& trace, const client::Args& args, Rng rng, std::string& method) {
  double reclaimable = 0;
  const auto shares = shares_of(args, reclaimable, method);
  const auto patience_s = client::parse_time(args.last("patience").value_or("24h"));
  if (!patience_s) throw BadInput("--patience: " + patience_s.error().text);
  bool is_used = false;
  for (auto& job : trace.jobs) {
    const auto lot = rng.unit();
    const auto drawn =
        std::find_if(shares.begin(), shares.end(), [&](const auto& share) { return lot < share.second; });
    if (!job.wish && drawn != shares.end()) job.wish = drawn->first;
    if (job.wish != Wish::patient || job.deadline_s > 0) continue;
    job.deadline_s = job.limit_s + static_cast<double>(*patience_s);
    is_used = true;
  }
  if (reclaimable > 0) draw_reclaimable(trace, reclaimable, rng, method);
  if (is_used)
    method += fmt::format(" A patient job's deadline is its time limit and {} after its submission.",
                          client::format_span(static_cast<double>(*patience_s)));
}

}  // namespace hansa::replay
