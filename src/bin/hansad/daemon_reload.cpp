// Reloads the configuration, and finds the problems with the site's files that `hansa status` shows.
#include "messages/policy.hpp"
#include "src/bin/hansad/daemon_parts.hpp"
#include "src/bin/hansad/options.hpp"
#include "src/site/config/advice.hpp"
#include "src/site/config/known_names.hpp"

namespace hansa {

Result<Reloaded> Daemon::Parts::reload(const std::string& actor) {
  const std::lock_guard one_at_a_time(reloading);
  site_watch->note_names();
  auto verdict = judge_reload();
  auto done = verdict ? Result<Reloaded>(take_up(std::move(*verdict))) : verdict.error();
  if (!done) log_event(LogSeverity::error, "reload_refused", {{"text", done.error().text}});
  audit->note({.act = "reload",
               .actor = actor,
               .subject = config_path,
               .allowed = done.ok(),
               .text = done ? "peers, policy, templates and log level were reloaded" : done.error().text});
  return done;
}

// Refuses a configuration with which the daemon could not start, or which leaves a running pool without policy rules.
Result<DaemonVerdict> Daemon::Parts::judge_reload() const {
  auto written = load_config(config_path);
  if (!written) return written.error();
  auto verdict = judge_all_files(std::move(*written));
  judge_machine(verdict);
  if (auto allowed = verdict.allows_change(); !allowed) return allowed.error();
  if (auto keeps_rules = policy.allows(verdict.policy, verdict.config); !keeps_rules) return keeps_rules.error();
  return verdict;
}

Reloaded Daemon::Parts::take_up(DaemonVerdict verdict) {
  const auto& now = verdict.config;
  const Reloaded done{.restart_needed = keys_awaiting_restart(config_changes.started_with(), now),
                      .warnings = verdict.warnings};
  catalogue.replace(std::move(verdict.catalogue));
  system->set_peers(known_sites(now.peers));
  policy.take_up(verdict.policy, now);
  if (now.backend.kind == config.backend.kind)
    backend->declare_pools(config.backend.traits().reloads_pools ? now.pools : config.pools);
  backups->follow(now.backup);
  if (!now.tls_certificate.empty()) gateway->use_tls_files(now.tls_certificate, now.tls_key);
  set_log_level(to_word(now.log_level));
  set_log_style(log_style_of(now));
  config_changes.note_reload(verdict);
  log_warnings(verdict);
  std::string waiting;
  for (const auto& key : done.restart_needed) waiting += (waiting.empty() ? "" : ",") + key;
  if (!waiting.empty()) {
    log_event(LogSeverity::warn, "restart_needed",
              {{"keys", waiting}, {"text", "these changed keys wait for a restart"}});
  }
  log_event(LogSeverity::info, "reloaded", {{"peers", std::to_string(now.peers.size())}, {"policy", now.policy}});
  return done;
}

// Warns of policy rules for pools that don't exist, unless pools come and go with the load, as under an autoscaler.
std::vector<Reason> Daemon::Parts::rules_without_pool() const {
  const auto source = config.backend.traits().pools_from;
  const auto abilities = backend->abilities();
  if (source.empty() || abilities.pools.empty() || abilities.pools_come_and_go) return {};
  auto found = policy.unknown_pools(names_of(abilities.pools));
  for (auto& why : found) why = Reason(ReasonCode::policy_awaits_pool, {{"source", source}, {"why", why}});
  return found;
}

std::vector<SiteProblem> Daemon::Parts::problems_of_files() {
  const auto now = clock.now();
  auto reasons = site_watch->losses();
  for (const auto& more : {config_changes.differences(now.instant), rules_without_pool()})
    reasons.insert(reasons.end(), more.begin(), more.end());
  return config_changes.as_problems(std::move(reasons), now.wall);
}

}  // namespace hansa
