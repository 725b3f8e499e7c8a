#include "src/bin/hansad/daemon.hpp"

#include <future>

#include "src/base/keys/sodium.hpp"
#include "src/base/log/log.hpp"
#include "src/base/os/start_mark.hpp"
#include "src/bin/hansad/daemon_parts.hpp"
#include "src/bin/hansad/options.hpp"
#include "src/bin/hansad/way_out.hpp"
#include "src/scheduling/planner/batch_planner.hpp"
#include "src/scheduling/planner/easy_planner.hpp"
#include "src/site/config/advice.hpp"
#include "src/site/config/tuning.hpp"
#include "src/site/metrics/operator_news.hpp"
#include "src/site/requests/disk_room.hpp"

namespace hansa {
// Passes an event of the controller to the parts that act on it.
void Daemon::Parts::publish(const FederationEvent& event) {
  if (storage_meter && (event.kind == "selling_changed" || event.kind == "records_returned"))
    storage_meter->read_prices();
  if (event.kind == "selling_changed") return;
  if (event.kind == "records_returned") return sealed_changes->fetch();
  if (event.kind == "copy_is_held") {  // the new start finds the journal's note, and is refused
    log_event(LogSeverity::error, event.kind, {{"text", event.text}});
    return restart();
  }
  if (event.kind == "site_alive") {
    sealed_changes->enforce_bans();
    sealed_changes->send();  // it may be the first holder
  }
  if (event.kind == "balance_low") {  // a restored site may not know the latest top-up yet
    if (platform_mail && !sealed_changes->in_doubt_before().known()) platform_mail->balance_low(event.user, event.text);
    return;
  }
  if (event.kind == "checkpoint_not_copied") return checkpoint_mail->tell_of(event.job);
  log_if_notable(event);
  if (event.kind.starts_with("link_") || event.kind == "peer_cut_off") return;  // the API has them in the status
  gateway->publish(event);
  if (mail) mail->hear(event);
  if (event.kind == "journal_is_outdated") restart();
  if (event.kind == "transport_key_retired" && may_have_retired_key.exchange(false)) replace_retired_key();
}

void Daemon::Parts::cap_bandwidth(const std::shared_ptr<const Policy>& rules) {
  transport->set_bandwidth(
      [this, rules](const SiteName& peer) { return rules ? rules->bandwidth_max(peer, clock.now().wall) : 0; });
}

void Daemon::Parts::replace_retired_key() {
  log_event(LogSeverity::warn, "transport_key_retired",
            {{"text", "peers have retired this site's transport key: making a new one"}});
  api->call({.user = "hansad", .is_operator = true}, TrustCall{RotateTransportKey{}}, [this](const ApiReply& reply) {
    if (reply) return;
    log_event(LogSeverity::error, "transport_key_retired", {{"text", reply.error().text}});
    may_have_retired_key = true;
  });
}

DaemonHealth Daemon::Parts::health() {
  DaemonHealth found{.problems = audit->problems()};
  for (const auto& queue : stalled_queues()) found.problems.push_back(problem_of(queue, clock.now().wall));
  card_report->add_problems(clock.now().wall, found.problems);
  backups->report(found);
  systems->add_problems(found.problems);
  system_age->add_problems(found.problems);
  if (const auto damage = capacity_history->damage()) found.problems.push_back(*damage);
  for (auto& problem : problems_of_files()) found.problems.push_back(std::move(problem));
  if (const auto problem = gateway ? gateway->tls_problem() : std::nullopt) found.problems.push_back(*problem);
  return found;
}

void Daemon::Parts::run(StoredState stored, std::function<void(std::string)> on_fatal) {
  std::unique_ptr<Planner> planner = std::make_unique<EasyPlanner>(config.pools, tuned_planner(config));
  if (backend->abilities().has_own_queue)
    planner =
        std::make_unique<BatchPlanner>(config.pools, BatchOptions{.ahead_max = config.backend.traits().ahead_max});
  ControllerParts brain{.planner = std::move(planner),
                        .score = score,
                        .signatures = signatures.get(),
                        .admits_sites = true,
                        .watches_files_links = true,
                        .explains_links = true,
                        .ids = &ids,
                        .daemon = random_key<DaemonId>(),
                        .boot = clock.boot(),
                        .abilities = backend->abilities(),
                        .seed = 0,
                        .policy = policy.policy(),
                        .payload_of_run = [this](const RunKey& run) { return store->run_payload(run); },
                        .charges = store->charges()};
  fill_random(reinterpret_cast<std::uint8_t*>(&brain.seed), sizeof brain.seed);
  brain.abilities.way_out = way_out_of_this_machine();
  log_event(LogSeverity::info, "limits", {{"text", brain.abilities.limits}});
  log_event(LogSeverity::info, "policy",
            {{"path", config.policy},
             {"text", brain.policy ? "its rules are in force" : "no policy file: every guest is accepted"}});
  if (!config.withhold_secrets) {
    log_event(
        LogSeverity::info, "secrets",
        {{"text",
          "variables such as HF_TOKEN travel to other sites with jobs; withhold_secrets = true keeps them here"}});
  }
  SitePorts ports{.site = config.site,
                  .protocol = spoken_by(config),
                  .clock = &clock,
                  .store = counted_store.get(),
                  .transport = transport.get(),
                  .backend = backend.get(),
                  .staging = staging.get(),
                  .directory = directory.get(),
                  .passages = passages.get(),
                  .failed_invariants = failed_invariants.get(),
                  .disk_free = [folder = config.state] { return writable_bytes(folder); },
                  .disk_free_min = config.limits.disk_free_bytes_min,
                  // A job has up to eight commits, and a batch system takes about a second to start it.
                  .commit_delay = std::chrono::milliseconds(brain.abilities.has_own_queue ? 20 : 0),
                  .publish = [this](const FederationEvent& event) { publish(event); },
                  .audit = [this](AuditNote note) { audit->note(std::move(note)); }};
  system = std::make_unique<SiteSystem>(std::move(ports), addresses, std::move(on_fatal), restart, runtime);
  auto options = controller_options(config, keys);
  options.provider = provider.get();
  options.programs = guest_programs;
  options.own_modules = own_modules;
  options.volumes = &volume_service->volumes().cache();
  options.systems = systems.get();
  options.copy_bytes_per_second = config.backend.traits().copy_bytes_per_second;
  auto controller = std::make_unique<Controller>(std::move(options), std::move(brain), stored);
  system->start(std::move(controller), std::move(stored));
  system->set_peers(known_sites(config.peers));
  policy.announce_to([this](const std::shared_ptr<const Policy>& rules) {
    system->set_policy(rules);
    cap_bandwidth(rules);
  });
  if (config.backend.trial_job) backend->start_trials();
  calls->start(std::bind_front(&Gateway::serve_request, gateway.get()), config.trusted_hosts);
  backups->follow(config.backup);
  site_watch->start(restart);
  load->start();
  capacity_history->start();
  if (storage_meter) storage_meter->read_prices();
  sealed_changes->enforce_bans();
  sealed_changes->fetch();
  if (platform_mail) platform_mail->watch_jobs();
  machines->begin_watching();
  services->look();
  sealed_changes->wait_briefly();
  gateway->serve();  // who asked earlier is answered now, by a site that knows its peers
}

Result<std::unique_ptr<Daemon>> Daemon::start(const std::string& config_path, SiteConfig config,
                                              std::uint64_t open_files, std::function<void(std::string)> on_fatal,
                                              std::function<void()> on_restart) {
  const auto mark = mark_daemon_as_starting(config.socket);
  ensure_sodium();
  auto verdict = judge_all_files(std::move(config));
  if (!verdict.mistakes.empty()) return verdict.mistakes.front().error;
  log_warnings(verdict);
  auto parts = std::make_unique<Parts>();
  parts->restart = std::move(on_restart);
  parts->config_path = config_path;
  parts->config_changes.begin(config_path, verdict, judge_all_files);
  parts->config = verdict.config;
  parts->catalogue.replace(std::move(verdict.catalogue));
  parts->open_files = open_files;
  StoredState stored;
  for (const auto& step : std::initializer_list<std::function<Status()>>{
           [&] { return parts->open(stored); }, [&] { return parts->open_backend(); },
           [&] { return parts->open_policy(verdict.policy); }, [&] { return parts->open_transport(); },
           [&] { return parts->open_staging(stored); }, [&] { return parts->open_gateway(stored); }}) {
    if (auto done = step(); !done) return done.error();
  }
  parts->run(std::move(stored), std::move(on_fatal));
  return std::unique_ptr<Daemon>(new Daemon(std::move(parts)));
}

Daemon::Daemon(std::unique_ptr<Parts> parts) : parts_(std::move(parts)) {}
Daemon::~Daemon() = default;

// Parts call each other from their own threads, some of them in both directions. So threads end first, callers before
// what they call, and a part is destroyed only when no thread is left that could call it. The gateway and the transport
// are stopped and stay: the actors publish, and staging sends, until they have ended themselves.
// This also runs after a start that failed halfway.
Daemon::Parts::~Parts() {
  if (calls) calls->stop();
  if (image_fetcher) image_fetcher->stop();
  if (gateway) gateway->stop();
  if (job_streams) job_streams->stop();
  runtime->stop_adapters();
  if (system) site_watch->note_own_files();
  if (system) system->stop();  // says goodbye over the transport
  trust.reset();
  if (transport) transport->stop();
  staging.reset();
  std::unique_lock lock(volumes_mutex);
  auto volumes = std::move(volume_service);
  lock.unlock();
  volumes.reset();  // its threads ask the backend for room
  backend.reset();
}

void Daemon::reload() {
  (void)parts_->reload("operator by SIGHUP");  // the log has the verdict
}

void Daemon::warn_of_machine() const {
  for (const auto& text : machine_warnings(parts_->config)) log_event(LogSeverity::warn, "machine", {{"text", text}});
}

bool Daemon::is_alive(std::chrono::milliseconds within) {
  auto answered = std::make_shared<std::promise<void>>();
  auto answer = answered->get_future();
  parts_->api->call({.user = "", .is_operator = true}, GetStatus{},
                    [answered](const ApiReply&) { answered->set_value(); });
  return answer.wait_for(within) == std::future_status::ready;
}

}  // namespace hansa
