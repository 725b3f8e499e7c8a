#include "src/site/config/site_watch.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <future>

#include "hansa/types/guests/denial.hpp"
#include "hansa/types/site_abilities.hpp"
#include "messages/guests.hpp"
#include "messages/health.hpp"
#include "src/base/log/log.hpp"
#include "src/site/config/advice.hpp"
#include "src/site/config/known_names.hpp"
#include "src/site/config/policy_verdict.hpp"

namespace hansa {

SiteWatch::SiteWatch(SiteConfig config, const Backend& backend, AskController controller, AdapterHost& adapters,
                     Reason lost_at_start)
    : config_(std::move(config)),
      inventory_(config_),
      backend_(backend),
      controller_(std::move(controller)),
      lost_at_start_(std::move(lost_at_start)),
      adapter_(adapters, timer_adapter("watch", std::chrono::seconds(10), [this] {
                 note_own_files();
                 note_names();
                 restart_after_trouble();
                 look_at_provided_files();
                 return true;
               })) {
  look_at_protections();
}

// Uses stat(), because opening and closing a database's file in this process would drop SQLite's locks.
static ino_t inode_of(const std::string& path) {
  struct stat facts {};
  return ::stat(path.c_str(), &facts) == 0 ? facts.st_ino : 0;
}

void SiteWatch::start(std::function<void()> restart) {
  const auto is_untested = [](const GuestDenial& denial) { return denial.remedy.code == ReasonCode::remedy_trial; };
  if (!has_lost_protection() || std::ranges::none_of(backend_.abilities().denials, is_untested)) restart = {};
  for (const char* name : {"/journal.db", "/journal.db-wal", "/platform.db"}) {
    const auto path = config_.state + name;
    if (const auto inode = inode_of(path); inode != 0) open_databases_[path] = inode;
  }
  note_own_files();
  adapter_.tell([this, restart](AdapterState& timer) {
    timer.tick();  // before restart_ is set, because the controller may not know the trouble yet
    restart_ = restart;
  });
}

void SiteWatch::note_own_files() const {
  auto files = own_files_of(config_);
  files.push_back({policy_in_inventory, last_policy_path(config_)});
  inventory_.note_present(files);
  for (const auto& setting : working_protections_) inventory_.note(setting);
}

// Reports a protection that worked before and fails now, unless the operator has turned its setting off.
void SiteWatch::look_at_protections() {
  for (const auto& [setting, label] :
       {std::pair{"backend.sandbox_guests", sandbox_label}, std::pair{"backend.isolate_guests", isolates_label}}) {
    if (!is_turned_on(setting, config_)) continue;
    if (std::ranges::count(config_.labels, label) > 0) {
      working_protections_.emplace_back(setting);
    } else if (inventory_.lists(setting)) {
      lost_protections_.push_back(
          {ReasonCode::protection_lost, {{"setting", setting}, {"inventory", inventory_.path()}}});
      log_event(LogSeverity::error, "protection_lost", {{"text", to_text(lost_protections_.back())}});
    }
  }
}

void SiteWatch::look_at_provided_files() {
  const auto provided = provided_files_of(config_);
  inventory_.note_present(provided);
  const auto whole = inventory_.check(provided);
  const std::lock_guard lock(mutex_);
  auto lost = whole ? lost_at_start_ : reason_of(whole.error());
  if (!lost.empty() && lost_provided_files_.empty())
    log_event(LogSeverity::error, "files_gone", {{"text", to_text(lost)}});
  lost_provided_files_ = std::move(lost);
  is_looking_ = false;
}

// A full disk or an unreachable login node keeps the sandbox from being tested, and only a start repeats that test.
// The trouble may pass before the first look. So the process restarts once in any case, and then after each trouble.
void SiteWatch::restart_after_trouble() {
  static std::atomic<bool> may_restart = true;  // outlives this object, which a restart replaces
  if (!has_lost_protection()) may_restart = true;
  if (!restart_) return;
  const auto reply = ask(GetStatus{});
  const auto* status = reply ? std::get_if<SiteStatus>(&*reply) : nullptr;
  if (status == nullptr) return;
  if (status->degraded) may_restart = true;
  if (status->degraded || !status->ready || !may_restart.exchange(false)) return;
  log_event(LogSeverity::info, "protection_retried",
            {{"text", "the trouble at the last start has passed, so the daemon restarts to test its sandbox again"}});
  std::exchange(restart_, {})();
}

std::optional<ApiAnswer> SiteWatch::ask(ApiCall call) const {
  const auto answered = std::make_shared<std::promise<ApiReply>>();
  auto answer = answered->get_future();
  controller_({}, std::move(call), [answered](ApiReply reply) { answered->set_value(std::move(reply)); });
  if (answer.wait_for(std::chrono::seconds(2)) != std::future_status::ready) return std::nullopt;
  auto reply = answer.get();
  return reply ? std::optional(std::move(*reply)) : std::nullopt;
}

void SiteWatch::note_names() const {
  const auto reply = ask(ListSites{});
  const auto* list = reply ? std::get_if<SiteList>(&*reply) : nullptr;
  if (list == nullptr) return;
  KnownNames names;
  for (const auto& site : list->sites) names.sites.insert(site.record.value.site.value);
  for (const auto& site : list->not_heard) names.sites.insert(site.value);
  names.pools = names_of(backend_.abilities().pools);
  save_known_names(names, config_.state);
}

std::vector<Reason> SiteWatch::losses() {
  if (!is_looking_.exchange(true)) adapter_.tell([this](AdapterState&) { look_at_provided_files(); });
  auto found = lost_protections_;
  for (const auto& [path, inode] : open_databases_) {
    if (inode_of(path) != inode) found.push_back({ReasonCode::database_replaced, {{"path", path}}});
  }
  if (const auto whole = inventory_.check(own_files_of(config_)); !whole) found.push_back(reason_of(whole.error()));
  const std::lock_guard lock(mutex_);
  if (!lost_provided_files_.empty()) found.push_back(lost_provided_files_);
  return found;
}

}  // namespace hansa
