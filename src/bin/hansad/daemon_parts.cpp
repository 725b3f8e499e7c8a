#include "src/bin/hansad/daemon_parts.hpp"

#include <algorithm>
#include <filesystem>

#include "actors/controller_client.hpp"
#include "hansa/types/sessions/idle.hpp"
#include "hansa/types/site_abilities.hpp"
#include "hansa/types/store_id.hpp"
#include "src/api/job_options/describe_script.hpp"
#include "src/api/job_options/repeated_options.hpp"
#include "src/backends/registry.hpp"
#include "src/backends/shared/disk/run_disk.hpp"
#include "src/backends/shared/environment/site_software.hpp"
#include "src/backends/shared/hidden_runs.hpp"
#include "src/backends/shared/workspace_mirror.hpp"
#include "src/base/keys/secret_file.hpp"
#include "src/base/keys/sodium.hpp"
#include "src/base/log/log.hpp"
#include "src/base/os/find_program.hpp"
#include "src/base/os/room_to_grow.hpp"
#include "src/base/os/spread_folders.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/bin/hansad/options.hpp"
#include "src/clients/web/page_files.hpp"
#include "src/files/volumes/rclone_bucket.hpp"
#include "src/node/run/disk_use.hpp"
#include "src/scheduling/placement/registry.hpp"
#include "src/site/audit/audit_folder.hpp"
#include "src/site/backup/journal_at_start.hpp"
#include "src/site/backup/peer_copies/dataset_changes.hpp"
#include "src/site/config/machine_facts.hpp"
#include "src/site/config/site_modules.hpp"
#include "src/site/local_users/local_accounts.hpp"
#include "src/site/metrics/process_metrics.hpp"
#include "src/site/metrics/transport_metrics.hpp"
#include "src/site/requests/disk_room.hpp"

namespace hansa {

std::array<std::uint8_t, 16> SodiumIds::draw() {
  return random_key<BidId>().bytes;
}

Status Daemon::Parts::open(StoredState& stored) {
  const auto known_score = find_score(config.placement.score);
  if (!known_score) return known_score.error();
  score = *known_score;
  auto loaded_keys = load_keys(config.keys);
  if (!loaded_keys) return loaded_keys.error();
  keys = *loaded_keys;
  signatures = std::make_unique<SodiumSignatures>(keys);
  std::error_code ignored;
  std::filesystem::create_directories(config.state, ignored);
  spread_folders_in(config.state);
  // On a full disk the journal can't be opened, and without it only what no job named as a result may be deleted.
  RunDisk(RunFolders(config.state), backend_settings(config, open_files, &inbox).disk).make_room();
  auto opened = SqliteStore::open(config.state, make_store_id(keys.identity, ids.draw()));
  if (!opened) return opened.error();
  // A full disk keeps new jobs out, so this is left for the ends of runs and for operators' commands.
  if (constexpr std::uint32_t room_bytes = 4u << 20; space_at(config.state).free_bytes / 16 > room_bytes)
    keep_room_to_grow(config.state + "/journal.db-wal", room_bytes);
  if (!config.keep_guest_environments) (*opened)->forget_environments();
  store = std::move(*opened);
  auto state = store->load();
  if (!state) return state.error();
  stored = std::move(*state);
  if (auto own = check_journal_maker(config, keys.identity, stored.store); !own) return own;
  const auto fresh = make_store_id(keys.identity, ids.draw());
  if (auto placed = check_journal_place(config, fresh, *store, stored); !placed) return placed;
  if (auto book = open_audit(); !book) return book;  // only now: whoever has the state folder has the book
  counted_store = std::make_unique<CountedStore>(*store, metrics);
  directory = std::make_unique<RunIndex>(config.site, *store);
  directory->load(stored);
  if (config.centre_margin) passages = std::make_unique<PassageIndex>(config.region, stored.documents);
  failed_invariants = std::make_unique<FailedInvariants>(config.state + "/failed_invariants", hansa_version);
  return success();
}

Status Daemon::Parts::open_audit() {
  auto opened = AuditLog::open({.folder = config.audit,
                                .site = config.site,
                                .secret = keys.identity_secret,
                                .clock = [this] { return clock.now().wall; },
                                .complain =
                                    [](const std::string& text) {
                                      log_event(LogSeverity::error, "audit", {{"text", text}});
                                    }});
  if (!opened) return opened.error();
  audit = std::move(*opened);
  return success();
}

Status Daemon::Parts::open_backend() {
  if (const auto lines = read_preparation(config.backend.environment); !lines) return lines.error();
  auto settings = backend_settings(config, open_files, &inbox);
  const auto modules = survey_modules(config, settings);
  if (!modules) return modules.error();
  config.labels.insert(config.labels.end(), modules->labels.begin(), modules->labels.end());
  own_modules = modules->own;
  for (const auto& text : modules->withheld) log_event(LogSeverity::info, "modules", {{"text", text}});
  settings.disk.need = [this](const RunKey& run) { return directory->files_need(run); };
  settings.has_waiting_runs = [this] { return directory->has_waiting_runs(); };
  lend_cache_space(settings.disk);
  settings.signatures = signatures.get();
  if (const auto runs = runs_folder_of(config); runs.path.starts_with('/')) {
    if (const auto whole = Inventory(config).check({runs}); !whole) lost_runs_folder = reason_of(whole.error());
  }
  auto made = make_backend(config.backend.kind, settings);
  if (!made) return made.error();
  backend = std::move(*made);
  folders = std::make_unique<staging::BackendFolders>(*backend);
  // A batch system knows its nodes better than the file.
  auto abilities = backend->abilities();
  if (!abilities.pools.empty()) config.pools = abilities.pools;
  if (abilities.pools_come_and_go || config.backend.traits().reloads_pools)
    policy.follow_pools([this] { return backend->abilities().pools; });
  card_report = std::make_unique<CardReport>(*backend, config.pools, config.state);
  add_machine_facts(config.pools, config.labels, config.backend.traits().has_local_software);
  provider = make_provider(config, abilities);
  guest_programs = add_backend_labels(config, std::move(abilities));
  return success();
}

Status Daemon::Parts::open_policy(const JudgedPolicy& judged) {
  site_watch = std::make_unique<SiteWatch>(config, *backend, ControllerClient(addresses), *runtime, lost_runs_folder);
  if (auto opened = policy.open(judged, config, site_watch->has_lost_protection()); !opened) return opened;
  for (const auto& absent : rules_without_pool()) log_event(LogSeverity::warn, "policy", {{"text", to_text(absent)}});
  return success();
}

// Guests count the cache's idle volumes as free, if their runs lie on the same disk.
void Daemon::Parts::lend_cache_space(DiskRules& rules) {
  const auto runs = config.backend.traits().runs_folder;
  if (!runs.empty() && !staging::on_one_disk(runs, config.state)) return;
  rules.idle_cache_bytes = [this] {
    const std::lock_guard lock(volumes_mutex);
    return volume_service ? volume_service->volumes().cache().idle_bytes() : 0;
  };
  rules.shrink_cache = [this](std::uint64_t bytes) {
    const std::lock_guard lock(volumes_mutex);
    if (volume_service) volume_service->volumes().shrink_cache_soon(bytes);
  };
}

void Daemon::Parts::offer_object_stores(staging::VolumeOptions& options) {
  std::erase(config.labels, object_stores_label);
  std::error_code absent;
  const std::string rclone = std::filesystem::canonical(find_program("rclone", from_environment("PATH")), absent);
  if (absent || !backend->abilities().runs_guest_commands) return;
  if (!staging::is_rclone_new_enough(printed_by({rclone, "version"}, std::chrono::seconds(30)).value_or(""))) {
    const auto text =
        rclone + " is older than " + staging::oldest_rclone + ", so this site takes no job with a linked data set";
    return log_event(LogSeverity::warn, "rclone_too_old", {{"text", text}});
  }
  config.labels.emplace_back(object_stores_label);
  options.run_rclone = [this, rclone](const SiteName& origin, const std::string& user, GuestCommand command) {
    const auto in_force = policy.policy();
    const auto rules = in_force ? in_force : std::make_shared<const Policy>();
    command.words.insert(command.words.begin(), rclone);
    command.network = rules->network_of(origin, user).value_or(backend->abilities().usual_network);
    command.reachable = rules->rights_of(origin, user).reachable;
    return backend->run_as_guest(command);
  };
}

void Daemon::Parts::open_systems() {
  const auto rule = [this] {
    const auto in_force = policy.policy();
    return in_force ? in_force->system_rule() : SystemRule();
  };
  const auto find = [this](const ContentHash& hash) {
    auto* holder = volume_service->volumes().store().holder_of(hash);
    return holder != nullptr ? holder->find(hash) : staging::volume_gone(hash);
  };
  systems = std::make_unique<PublishedSystems>(PublishedSystems::Parts{.file = config.state + "/systems",
                                                                       .pools = config.pools,
                                                                       .kept_modules = config.backend.modules_kept,
                                                                       .rule = rule,
                                                                       .find_volume = find,
                                                                       .clock = [this] { return clock.now().wall; }});
  const auto traits = config.backend.traits();
  system_age = std::make_unique<SystemAge>(*systems, *backend,
                                           traits.has_local_software && !traits.runs_on_other_machines, *runtime);
}

// After the backend: rules may name pools that only the batch system knows.
Status Daemon::Parts::open_volumes(const StoredState& stored) {
  config.labels.emplace_back(volumes_label);
  if (config.backend.traits().runs_programs)
    config.labels.insert(config.labels.end(), {makes_datasets_label, idle_stop_label});
  auto options = volume_options(config, clock.boot());
  options.make_room = std::bind_front(wait_for_room, std::ref(*backend));
  offer_object_stores(options);
  open_systems();
  const std::lock_guard lock(volumes_mutex);
  volume_service = std::make_unique<VolumeService>(
      std::move(options),
      VolumeService::Parts{
          .controller = ControllerClient(addresses),
          .directory = *directory,
          .sender = bulk,
          .handler = inbox,
          .clock = [this] { return clock.now().wall; },
          .pools = config.pools,
          .current_folder_of = [this](const auto& run,
                                      const auto& cancelled) { return current_folder_of(*backend, run, cancelled); },
          .is_suspended = std::bind_front(&Parts::is_suspended, this),
          .on_restricted = [this](const auto& restriction) { note_revocation(sealed::change_by(restriction)); },
          .systems = systems.get()});
  systems->load();
  if (auto loaded = volume_service->restore(stored.runs); !loaded) return loaded;
  const auto note = restore_note_in(config.state);
  if (!std::filesystem::exists(note)) return success();
  if (auto marked = volume_service->note_restore(stored.jobs); !marked) return marked;
  ::unlink(note.c_str());
  return success();
}

Status Daemon::Parts::open_staging(const StoredState& stored) {
  if (auto restored = open_volumes(stored); !restored) return restored;
  if (config.write_back_start_files) user_folders.allow_start_files();
  const auto traits = config.backend.traits();
  const RunFolders runs(traits.runs_folder.empty() ? config.state : traits.runs_folder);
  calls = std::make_unique<CallRelay>(config.site, runs, traits.runs_on_other_machines, *directory, bulk, *runtime);
  auto options = staging_options(config);
  options.takes_layers = backend->abilities().takes_layers;
  options.make_room = [this](std::uint64_t bytes) {
    volume_service->volumes().cache().yield_disk(bytes);
    wait_for_room(*backend, bytes);
  };
  auto opened = staging::StagingService::open(std::move(options), {.directory = *directory,
                                                                   .sender = bulk,
                                                                   .folders = *folders,
                                                                   .handler = inbox,
                                                                   .adapters = *runtime,
                                                                   .users = &user_folders,
                                                                   .calls = calls.get(),
                                                                   .volumes = &volume_service->volumes()});
  if (!opened) return opened.error();
  staging = std::move(*opened);
  staging->keep_only(directory->jobs(), directory->runs());
  inbox.set_staging(staging.get());
  return success();
}

// Returns the transport's handler. At a centre that is the relay, which passes the site's own frames on.
TransportHandler& Daemon::Parts::open_centre_relay() {
  if (!passages) return *job_streams;
  const auto is_own = [this](const RunKey& run) {
    return directory->find(run.job) || !directory->origin_of(run).empty();
  };
  centre_relay = std::make_unique<CentreRelay>(CentreRelay::Parts{.site = config.site,
                                                                  .adapters = *runtime,
                                                                  .passages = *passages,
                                                                  .transport = transport,
                                                                  .bulk = bulk,
                                                                  .own = *job_streams,
                                                                  .is_own = is_own});
  return *centre_relay;
}

Status Daemon::Parts::open_transport() {
  auto options = transport_options(config, keys);
  proxies = proxies_of(config);
  options.proxies = proxies;
  options.notice = [this](const std::string& text) {
    strangers.log(LogSeverity::warn, "transport", text, {{"text", text}});
  };
  options.remark = [this](const std::string& text) {
    strangers.log(LogSeverity::info, "transport", text, {{"text", text}});
  };
  const KeyDoubt doubt(config.state);
  may_have_retired_key = doubt.may_be_retired();
  if (doubt.exists()) {
    options.spare = {.identity_secret = keys.identity_secret.bytes,
                     .is_in_doubt = !doubt.is_settled(),
                     .has_rotated = !doubt.may_be_retired(),
                     .key_works = [doubt] { doubt.note_settled(); }};
  }
  if (config.backend.traits().runs_programs) config.labels.emplace_back(reach_label);
  job_streams = std::make_unique<StreamService>(
      StreamService::Parts{.site = config.site,
                           .adapters = *runtime,
                           .directory = *directory,
                           .backend = *backend,
                           .transport = transport,
                           .other_lanes = inbox,
                           .controller = ControllerClient(addresses),
                           .policy = [this] { return policy.policy(); },
                           .audit = [this](AuditNote note) { audit->note(std::move(note)); },
                           .limits = {config.limits.port_connections_max, config.limits.port_connections_per_job_max}});
  auto started = ZmqTransport::start(std::move(options), open_centre_relay());
  if (!started) return started.error();
  transport = std::move(*started);
  cap_bandwidth(policy.policy());
  watch(metrics, *transport);
  watch_peers(metrics, *transport);
  watch_machine(metrics, config.state, config.limits.disk_free_bytes_min);
  metrics.read_counter("hansa_intake_frames_refused_total",
                       "Frames dropped because too many frames of the same peer waited to be read.",
                       [this] { return static_cast<double>(inbox.frames_refused_total()); });
  return success();
}

// A simulated machine has no accounts and no files.
SettleHome Daemon::Parts::open_home() {
  const auto mailer = find_mailer(config.mailer);
  if (!mailer.empty()) mail = std::make_unique<JobMail>(mailer, *directory, ControllerClient(addresses), *runtime);
  const auto account = resolve_account(config.backend.run_as, config.backend.guest_user);
  const auto traits = config.backend.traits();
  if (!account || !traits.runs_programs) return {};
  const LocalAccounts accounts{
      .of_jobs = *account,
      .people_run_as_themselves = config.backend.run_as.empty(),
      .runs_see_folders = traits.sees_local_folders,
      .folder_bytes_max = std::min(config.limits.folder_bytes_max, config.limits.bundle_bytes_max),
      .has_mailer = !mailer.empty(),
      .folders = user_folders};
  return std::bind_front(&LocalAccounts::settle, accounts);
}

PageAccess Daemon::Parts::open_page() {
  load = std::make_unique<LoadHistory>(
      config.state + "/load", ControllerClient(addresses), [this] { return clock.now().wall; }, *runtime);
  capacity_history = std::make_unique<history::Recorder>(
      history::RecorderOptions{
          .path = config.state + "/" + history::file_name,
          .site = config.site,
          .utc_offset_minutes = config.billing.utc_offset_minutes,
          .region_titles = config.region_titles,
          .clock = [this] { return clock.now().wall; },
          .list_sites = std::bind_front(AskController(ControllerClient(addresses)), Caller{}, ListSites{})},
      *store->charges(), *runtime);
  const auto& secret = keys.identity_secret.bytes;
  return {.files = page_files(),
          .title = config.title,
          .session_key = to_hex(content_hash("sessions " + std::string(secret.begin(), secret.end()))),
          .read_script = std::bind_front(client::describe_script, config.limits.request_memory_bytes),
          .source_of = std::bind_front(&ApiService::source_of, api.get()),
          .options_of = client::options_to_submit_again,
          .load = [this] { return load->samples(); },
          .read_audit = std::bind_front(audit::read_backwards, config.audit),
          .front = front_page_of(config),
          .faces_public = config.platform.enabled || config.platform.front_page,
          .apps_domain = config.apps_domain,
          .region_titles = config.region_titles,
          .run_of =
              [this](const JobName& name) {
                const auto id = directory->resolve(name);
                const auto job = id ? directory->find(*id) : std::nullopt;
                return id && job ? std::optional(RunKey{*id, job->epoch}) : std::nullopt;
              },
          .capacity_report = std::bind_front(&history::Recorder::answer, capacity_history.get()),
          .capacity_metrics = std::bind_front(&history::Recorder::metrics, capacity_history.get())};
}

MachineAccess* Daemon::Parts::open_machines() {
  const auto mail_warning = [this](const JobView& job) {
    if (platform_mail) platform_mail->machine_ending(job);
  };
  machines = std::make_unique<dev_machines::DevMachines>(
      dev_machines::Surroundings{.site = config.site,
                                 .api = *api,
                                 .volumes = *volume_service,
                                 .streams = *job_streams,
                                 .adapters = *runtime,
                                 .clock = [this] { return clock.now().wall; },
                                 .mail_warning = mail_warning});
  return machines.get();
}

Status Daemon::Parts::open_gateway(const StoredState& stored) {
  std::string token;
  if (!config.http.empty()) {
    auto read = read_secret_file(config.api_token);
    if (!read) return read.error();
    token = *read;
  }
  auto enrolment = enrolment_endpoints(config);
  trust = std::make_unique<FederationService>(FederationService::Parts{.controller = controller_noting_revocations(),
                                                                       .clock = &clock,
                                                                       .signatures = signatures.get(),
                                                                       .site = config.site,
                                                                       .region = config.region,
                                                                       .keys = keys,
                                                                       .key_files = config.keys,
                                                                       .state_folder = config.state,
                                                                       .listen = std::move(enrolment.listen),
                                                                       .advertise = std::move(enrolment.advertise),
                                                                       .restart = [this] { restart(); },
                                                                       .proxies = proxies},
                                              *runtime);
  trust->open_for(stored.documents);
  backups = std::make_unique<BackupSchedule>(config.site, config_path, config.state, clock, *runtime);
  const auto note = [this](AuditNote each) { audit->note(std::move(each)); };
  api = std::make_unique<ApiService>(
      ApiService::Parts{.controller = controller_with_room(ControllerClient(addresses), *backend, config),
                        .directory = directory.get(),
                        .staging = staging.get(),
                        .trust = trust.get(),
                        .metrics = [this] { return metrics.text() + backups->metrics() + card_report->metrics(); },
                        .site = config.site,
                        .audit = note,
                        .health = [this] { return health(); },
                        .backend = backend.get(),
                        .audit_all = [this](std::vector<AuditNote> notes) { audit->note_all(std::move(notes)); }});
  auto options = gateway_options(config, stored.store, token);
  auto book = TokenBook::open(config.tokens, [this] { return clock.now().wall; });
  if (!book) return book.error();
  tokens = std::move(*book);
  options.tokens = tokens.get();
  options.volumes = volume_service.get();
  options.systems = systems.get();
  options.audit = note;
  options.provider = provider.get();
  options.settle_home = open_home();
  const auto shared_runs = config.backend.traits().runs_folder;
  options.is_job =
      std::bind_front(&HiddenRuns::may_have, HiddenRuns(RunFolders(shared_runs.empty() ? config.state : shared_runs)));
  options.page = open_page();
  options.page.sign_outs_file = config.state + "/sign_outs";
  options.adapters = runtime.get();
  options.events_file = config.state + "/events";
  options.billing = {.charges = store->charges(),
                     .legal_name = config.billing.legal_name,
                     .power_price = config.billing.power_price,
                     .utc_offset_minutes = config.billing.utc_offset_minutes,
                     .in_metrics = config.billing.in_metrics,
                     .signatures = signatures.get()};
  options.policy = policy.access(config);
  options.policy.reload = std::bind_front(&Parts::reload, this);
  options.run_files = api.get();
  options.cards = {[this] { return backend->cards(); }, std::bind_front(&CardReport::note_check, card_report.get())};
  options.streams = job_streams.get();
  options.platform.templates = &catalogue;
  image_fetcher = std::make_unique<ImageFetcher>(config, policy, *api, *volume_service, catalogue, *runtime);
  options.images = image_fetcher.get();
  options.platform.machines = open_machines();
  if (auto opened = open_platform(options); !opened) return opened;
  if (auto opened = open_services(options.platform); !opened) return opened;
  if (auto opened = open_sealed_changes(stored, options); !opened) return opened;
  auto started = Gateway::listen(std::move(options), *api);
  if (!started) return started.error();
  gateway = std::move(*started);
  return success();
}

}  // namespace hansa
