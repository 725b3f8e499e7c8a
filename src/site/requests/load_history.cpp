#include "src/site/requests/load_history.hpp"

#include <cstdio>
#include <fstream>
#include <future>
#include <sstream>

#include "src/base/os/replace_file.hpp"

namespace hansa {
namespace {

template <class Answer>
std::optional<Answer> ask_briefly(const AskController& controller, ApiCall call) {
  const auto promise = std::make_shared<std::promise<ApiReply>>();
  auto future = promise->get_future();
  controller({}, std::move(call), [promise](ApiReply reply) { promise->set_value(std::move(reply)); });
  if (future.wait_for(std::chrono::seconds(2)) != std::future_status::ready) return std::nullopt;
  const auto reply = future.get();
  const auto* answer = reply ? std::get_if<Answer>(&*reply) : nullptr;
  return answer != nullptr ? std::optional(*answer) : std::nullopt;
}

}  // namespace

LoadHistory::LoadHistory(std::string path, AskController controller, std::function<WallTime()> clock,
                         AdapterHost& adapters)
    : path_(std::move(path)),
      controller_(std::move(controller)),
      clock_(std::move(clock)),
      adapter_(adapters, timer_adapter("load history", std::chrono::seconds(3), [this] {
                 if (ticks_++ % 20 == 0) take_sample();  // soon after the start, and then each minute
                 return true;
               })) {
  std::ifstream file(path_);
  for (LoadSample each; file >> each.at.unix_ms >> each.accelerators_busy >> each.cores_busy >> each.waiting;)
    samples_.push_back(each);
}

void LoadHistory::start() const {
  adapter_.tell([](AdapterState&) {});
}

std::vector<LoadSample> LoadHistory::samples() const {
  const std::lock_guard lock(mutex_);
  return samples_;
}

void LoadHistory::take_sample() {
  const auto sites = ask_briefly<SiteList>(controller_, ListSites{});
  const auto status = ask_briefly<SiteStatus>(controller_, GetStatus{});
  if (!sites || !status) return;
  add(*sites, *status);
  save();
}

void LoadHistory::add(const SiteList& sites, const SiteStatus& status) {
  LoadSample sample{.at = clock_(), .waiting = status.jobs_pending};
  for (const auto& site : sites.sites) {
    if (!site.self || has_centre_label(site.record.value.labels)) continue;  // a centre's pools are not its own
    for (const auto& pool : site.record.value.pools) {
      auto& busy = pool.per_node.accelerators > 0 ? sample.accelerators_busy : sample.cores_busy;
      for (const auto& digest : site.pools) {
        if (digest.pool == pool.name && digest.counts) busy += digest.counts->used;
      }
    }
  }
  constexpr std::int64_t day_ms = 86'400'000;
  const std::lock_guard lock(mutex_);
  std::erase_if(samples_,
                [&](const auto& old) { return old.at > sample.at || old.at.unix_ms < sample.at.unix_ms - day_ms; });
  samples_.push_back(sample);
}

void LoadHistory::save() const {
  std::ostringstream text;
  for (const auto& each : samples())
    text << each.at.unix_ms << ' ' << each.accelerators_busy << ' ' << each.cores_busy << ' ' << each.waiting << '\n';
  replace_file(path_, text.str(), {.mode = 0666});
}

}  // namespace hansa
