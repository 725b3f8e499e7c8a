// What a daemon is made of, and in which order: each part rests on those above it.
//
// daemon_parts.cpp makes them one after the other, each with one clear word if it cannot; daemon.cpp wires them to the
// brain, and keeps and ends the whole.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>

#include "actors/system.hpp"
#include "hansa/ports/ids.hpp"
#include "src/backends/shared/disk/disk_rules.hpp"
#include "src/base/keys/key_doubt.hpp"
#include "src/base/keys/sodium_signatures.hpp"
#include "src/base/log/log.hpp"
#include "src/base/os/boot_clock.hpp"
#include "src/bin/hansad/daemon.hpp"
#include "src/bin/hansad/daemon_verdict.hpp"
#include "src/gateway/gateway.hpp"
#include "src/platform/dev_machines/dev_machines.hpp"
#include "src/platform/image_fetch/image_fetcher.hpp"
#include "src/platform/mail/checkpoint_mail.hpp"
#include "src/platform/mail/platform_mail.hpp"
#include "src/platform/services/services.hpp"
#include "src/platform/storage/storage_meter.hpp"
#include "src/platform/tokens/tokens.hpp"
#include "src/site/audit/audit_log.hpp"
#include "src/site/backup/backup_schedule.hpp"
#include "src/site/backup/peer_copies/sealed_changes.hpp"
#include "src/site/centre/centre_relay.hpp"
#include "src/site/config/active_policy.hpp"
#include "src/site/config/config_changes.hpp"
#include "src/site/config/site_watch.hpp"
#include "src/site/history/recorder.hpp"
#include "src/site/local_users/call_relay.hpp"
#include "src/site/local_users/folder_access.hpp"
#include "src/site/local_users/job_mail.hpp"
#include "src/site/metrics/card_report.hpp"
#include "src/site/metrics/counted_store.hpp"
#include "src/site/requests/api_service.hpp"
#include "src/site/requests/failed_invariants.hpp"
#include "src/site/requests/load_history.hpp"
#include "src/site/requests/run_index.hpp"
#include "src/site/requests/volume_service.hpp"
#include "src/site/staging/transfer/bulk_lane.hpp"
#include "src/site/store/sqlite_store.hpp"
#include "src/site/streams/stream_service.hpp"
#include "src/site/systems/system_age.hpp"
#include "src/site/transport/zmq_transport.hpp"

namespace hansa {

class SodiumIds final : public IdSource {
 public:
  std::array<std::uint8_t, 16> draw() override;
};

struct PlatformParts;  // daemon_platform.cpp
namespace platform {
class ChangeLog;
}

struct Daemon::Parts {
  Parts() = default;
  ~Parts();  // daemon.cpp: ends every thread, then destroys the members in reverse order

  std::string config_path;
  ConfigChanges config_changes;
  std::mutex reloading;
  SiteConfig config;
  std::uint64_t open_files = 0;  // the soft limit of jobs
  SiteKeys keys;
  std::atomic<bool> may_have_retired_key = false;
  std::vector<std::string> own_modules;
  std::set<std::string> guest_programs;
  std::unique_ptr<Provider> provider;  // null: the backend runs no programs
  BootClock clock;
  SodiumIds ids;
  std::shared_ptr<Addresses> addresses = std::make_shared<Addresses>();
  Inbox inbox{addresses};
  std::unique_ptr<SodiumSignatures> signatures;
  std::unique_ptr<AuditLog> audit;
  std::unique_ptr<TokenBook> tokens;
  ActivePolicy policy;
  templates::Catalogue catalogue;
  Metrics metrics;
  std::unique_ptr<SqliteStore> store;
  std::unique_ptr<CountedStore> counted_store;
  std::unique_ptr<RunIndex> directory;
  std::unique_ptr<FailedInvariants> failed_invariants;
  std::mutex volumes_mutex;  // held by the backend's threads while they use `volume_service`, which they outlive
  std::unique_ptr<Backend> backend;
  Reason lost_runs_folder;  // at this start, before the backend created it again
  std::unique_ptr<SiteWatch> site_watch;
  std::unique_ptr<CardReport> card_report;
  std::unique_ptr<staging::BackendFolders> folders;
  RateLimitedLog strangers{10};  // whoever reaches a port can provoke a line
  Proxies proxies;
  std::unique_ptr<StreamService> job_streams;
  std::unique_ptr<PassageIndex> passages;     // null: this site is no centre
  std::unique_ptr<CentreRelay> centre_relay;  // likewise
  std::unique_ptr<ZmqTransport> transport;
  BulkLane bulk{transport};
  FolderAccess user_folders;
  std::unique_ptr<CallRelay> calls;
  std::unique_ptr<JobMail> mail;  // null: no mailer
  std::unique_ptr<PublishedSystems> systems;
  std::unique_ptr<SystemAge> system_age;
  std::unique_ptr<VolumeService> volume_service;
  std::unique_ptr<staging::StagingService> staging;
  std::unique_ptr<FederationService> trust;
  std::unique_ptr<BackupSchedule> backups;
  std::unique_ptr<ApiService> api;
  std::unique_ptr<LoadHistory> load;
  std::unique_ptr<history::Recorder> capacity_history;
  std::unique_ptr<ImageFetcher> image_fetcher;
  std::shared_ptr<PlatformParts> platform_parts;  // null: this site is no platform
  std::unique_ptr<PlatformMail> platform_mail;    // null: no platform, or no mailer
  std::unique_ptr<dev_machines::DevMachines> machines;
  std::unique_ptr<TokenBook> service_keys;
  std::unique_ptr<serving::Services> services;
  std::unique_ptr<CheckpointMail> checkpoint_mail;
  std::unique_ptr<sealed::Revocations> revocations;
  std::unique_ptr<sealed::SealedChanges> sealed_changes;
  std::unique_ptr<StorageMeter> storage_meter;  // null: this site is no platform
  std::unique_ptr<Gateway> gateway;
  std::shared_ptr<ActorRuntime> runtime = std::make_shared<ActorRuntime>();  // its actors use all above
  std::unique_ptr<SiteSystem> system;

  const Score* score = nullptr;
  std::function<void()> restart;

  Status open(StoredState& stored);
  Status open_audit();
  Status open_backend();
  Status open_policy(const JudgedPolicy& judged);
  void offer_object_stores(staging::VolumeOptions& options);
  void lend_cache_space(DiskRules& rules);
  void open_systems();
  Status open_volumes(const StoredState& stored);
  Status open_staging(const StoredState& stored);
  TransportHandler& open_centre_relay();
  Status open_transport();
  void cap_bandwidth(const std::shared_ptr<const Policy>& rules);
  SettleHome open_home();
  PageAccess open_page();
  MachineAccess* open_machines();
  Status open_platform(GatewayOptions& options);
  Status open_platform_mail(PlatformAccess& access);
  platform::ChangeLog* watch_platform_changes();
  bool is_suspended(const std::string& user) const;
  // daemon_services.cpp
  Status open_services(PlatformAccess& access);
  void mail_to_user(const serving::Mail& letter) const;
  // daemon_sealed.cpp
  Status open_sealed_changes(const StoredState& stored, GatewayOptions& options);
  void note_revocation(const sealed::Change& change);
  AskController controller_noting_revocations();
  Status enforce(const sealed::Change& change);

  // daemon_reload.cpp
  Result<Reloaded> reload(const std::string& actor);
  Result<DaemonVerdict> judge_reload() const;
  Reloaded take_up(DaemonVerdict verdict);
  std::vector<Reason> rules_without_pool() const;
  std::vector<SiteProblem> problems_of_files();

  Status open_gateway(const StoredState& stored);
  void run(StoredState stored, std::function<void(std::string)> on_fatal);
  void replace_retired_key();
  DaemonHealth health();
  void publish(const FederationEvent& event);
};

}  // namespace hansa
