#include "src/clients/command/check/pool_check.hpp"

#include <algorithm>
#include <thread>

#include "hansa/types/translation.hpp"
#include "messages/cards.hpp"
#include "src/base/os/machine_name.hpp"
#include "src/clients/command/check/remedies.hpp"
#include "src/clients/command/files/image.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/node/accelerators/vendors.hpp"

namespace hansa::client {
namespace {

ProbeResult skipped(std::string why) {
  return {.verdict = ProbeResult::skipped, .text = std::move(why)};
}

bool has_fault_code(const nlohmann::json& card, ReasonId code) {
  return text_of(object_of(card, "fault_reason"), "code") == to_word(code);
}

// A card on which jobs keep failing under Slurm or Kubernetes still takes jobs, because the cluster still assigns it.
bool takes_no_jobs(const nlohmann::json& card) {
  return !text_of(card, "fault").empty() && !has_fault_code(card, ReasonCode::card_fails_jobs_in_cluster);
}

}  // namespace

PoolCheck::PoolCheck(Context& context, const CheckSettings& settings, ProbeFiles& files,
                     const Interruptions& interruptions, const nlohmann::json& pool)
    : context_(context),
      settings_(settings),
      files_(files),
      interruptions_(interruptions),
      pool_(pool),
      name_(text_of(pool, "pool")),
      cards_per_node_(static_cast<std::uint32_t>(number_of(pool, "accelerators_per_node"))),
      one_(std::min(1u, cards_per_node_)),
      runtime_(text_of(pool, "model").empty() ? "none" : probe_runtime_of(vendor_of(text_of(pool, "model")))),
      cards_(settings.cards) {}

// --gpu takes a model or a pool. Giving it the pool's name keeps the job off other pools with the same model of card.
ProbeOptions PoolCheck::options_for(std::uint32_t cards, const std::string& image) const {
  ProbeOptions options{{"sites", settings_.site}, {"pool", name_}, {"gpu", name_}};
  if (cards > 0) options.emplace_back("gpus", std::to_string(cards));
  if (!image.empty()) options.emplace_back("image", image);
  return options;
}

// Returns a failure if the pool has fewer than `cards` healthy cards, because the probe's job would only wait.
std::optional<ProbeResult> PoolCheck::lack_of_healthy(std::uint32_t cards) const {
  std::vector<std::string> faults;
  for (const auto& card : cards_) {
    if (text_of(card, "pool") == name_ && takes_no_jobs(card)) faults.push_back(text_of(card, "fault"));
  }
  if (faults.empty() || static_cast<double>(faults.size() + cards) <= number_of(pool_, "units")) return std::nullopt;
  return ProbeResult{.text = faults.front(), .call = "start"};
}

ProbeResult PoolCheck::run_guest(std::uint32_t cards, const std::string& image) {
  if (interruptions_.has_come()) return {};
  if (const auto lack = lack_of_healthy(cards)) return *lack;
  auto options = options_for(cards, image);
  options.emplace_back("as-guest", "");
  return ProbeJob(context_, options, {runtime_}).result(settings_.patience, interruptions_);
}

ProbeResult PoolCheck::probe_here(const nlohmann::json& card) const {
  return run_probe_here(runtime_, probe_environment(vendor_of(text_of(pool_, "model")), text_of(card, "number"), ""));
}

std::optional<nlohmann::json> PoolCheck::withdrawn_card() const {
  for (const auto& card : cards_) {
    if (text_of(card, "pool") == name_ && text_of(card, "node") == machine_name() &&
        has_fault_code(card, ReasonCode::card_fails_jobs))
      return std::optional<nlohmann::json>(std::in_place, card);
  }
  return std::nullopt;
}

// Probes each card that the daemon has taken out of service because jobs failed on it. Then waits until the daemon's
// own probe, which runs twice a minute, has put the card back in service: the later steps of the check need it.
ProbeResult PoolCheck::on_withdrawn_cards() {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(2);
  std::string passed_id;
  for (auto card = withdrawn_card(); card; card = withdrawn_card()) {
    if (std::exchange(passed_id, text_of(*card, "id")) != text_of(*card, "id")) {
      auto result = probe_here(*card);
      result.text = tr("accelerator {}: {}", text_of(*card, "number"), result.text);
      if (result.verdict != ProbeResult::passed) return result;
    }
    const auto listed = read_json(context_.daemon, "/v1/accelerators");
    if (!listed || interruptions_.has_come() || std::chrono::steady_clock::now() > deadline)
      return {.text = text_of(*card, "fault"), .call = "start"};
    cards_ = list_of(*listed, "accelerators");
    std::this_thread::sleep_for(std::chrono::milliseconds(500));
  }
  return {.verdict = ProbeResult::passed};
}

// Runs the probe directly, on a card of this machine that has no job. If all cards are faulty it uses one anyway, as
// the driver's error may say why. If this machine has no such card, the probe runs as a job of a local user.
ProbeResult PoolCheck::outside_the_sandbox() {
  for (const auto& card : cards_) {
    if (text_of(card, "pool") != name_ || text_of(card, "node") != machine_name() || flag_of(card, "has_job") ||
        (takes_no_jobs(card) && !lack_of_healthy(1)))
      continue;
    return probe_here(card);
  }
  return ProbeJob(context_, options_for(one_, ""), {runtime_}).result(settings_.patience, interruptions_);
}

ProbeResult PoolCheck::in_an_image() {
  if (!settings_.image.empty()) return run_guest(one_, settings_.image);
  // Skip only if the whole site runs no images. A pool without its driver refuses images too, and must fail this step.
  if (!runs_images(context_.daemon, settings_.site) && !runs_images(context_.daemon, settings_.site, name_))
    return skipped(tr("this site runs no images"));
  if (runtime_ != "cuda" && runtime_ != "none")
    return skipped(tr("name an image that has the vendor's toolkit with --image"));
  const auto image = files_.small_image();
  return image ? run_guest(one_, *image) : skipped(image.error().text);
}

ProbeResult PoolCheck::two_at_once(const std::string& image) {
  if (number_of(pool_, "units") < 2) return skipped(tr("the pool has room for one job"));
  if (const auto lack = lack_of_healthy(2)) return *lack;
  auto options = options_for(one_, image);
  options.emplace_back("as-guest", "");
  ProbeJob holder(context_, options, {runtime_, "--hold"});
  auto first = holder.result(settings_.patience, interruptions_);
  if (first.verdict != ProbeResult::passed) return first;
  auto second = run_guest(one_, image);
  if (second.verdict == ProbeResult::passed && !first.ids.empty() && first.ids == second.ids &&
      first.where == second.where)
    return {.text = tr("both jobs had the card {}", first.ids), .call = "identity", .job = second.job};
  return second;
}

ProbeResult PoolCheck::with_all_cards(const std::string& image) {
  for (const auto& card : cards_) {
    if (text_of(card, "pool") == name_ && takes_no_jobs(card)) return {.text = text_of(card, "fault"), .call = "start"};
  }
  return run_guest(cards_per_node_, image);
}

// A vendor's toolkit that can't be loaded is no fault if --image is given, as the image may hold it. CUDA needs none.
bool PoolCheck::lacks_toolkit(const ProbeResult& result) const {
  return result.call == "dlopen" && runtime_ != "cuda" && !settings_.image.empty();
}

void PoolCheck::run(const std::function<void(const CheckStep&)>& tell) {
  bool works_outside = false;
  const auto step = [&](const char* name, const char* title, ProbeResult result, bool is_in_image) {
    if (!is_in_image && lacks_toolkit(result)) result = skipped(tr("the vendor's toolkit is only in the image"));
    // A Kubernetes pool may refuse every job that has no image.
    if (!is_in_image && result.call == "submit" && !settings_.image.empty()) result = skipped(result.text);
    auto remedy = result.verdict == ProbeResult::passed ? "" : remedy_for(result, runtime_, is_in_image);
    if (works_outside && one_ > 0 && result.verdict == ProbeResult::failed && !result.job.empty() &&
        result.call != "start")
      remedy =
          tr("The driver works outside the sandbox, so the fault lies in what Hansa gives to this job. {}", remedy);
    if (!interruptions_.has_come()) tell({name, title, result, remedy});
    return result.verdict == ProbeResult::passed;
  };
  if (withdrawn_card()) step("withdrawn", N_("cards on which jobs kept failing"), on_withdrawn_cards(), false);
  if (one_ > 0) works_outside = step("outside", N_("outside the sandbox"), outside_the_sandbox(), false);
  const auto image = step("plain", N_("as a guest"), run_guest(one_, ""), false) ? "" : settings_.image;
  step("image", N_("in an image"), in_an_image(), true);
  step("two", N_("two at once"), two_at_once(image), !image.empty());
  if (cards_per_node_ > 1) step("all", N_("all cards of a node"), with_all_cards(image), !image.empty());
  if (one_ > 0 && runtime_ == "none")
    step("library", N_("the vendor's library"),
         skipped(tr("the probe does not know this vendor, so the jobs used no card")), false);
}

}  // namespace hansa::client
