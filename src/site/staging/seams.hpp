// What staging asks of the daemon around it. All are called from staging's own threads, and several at once.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "hansa/ports/backend.hpp"
#include "hansa/ports/staging.hpp"
#include "hansa/types/ids.hpp"
#include "hansa/types/job.hpp"
#include "hansa/types/platform_user.hpp"
#include "hansa/types/result.hpp"
#include "messages/run_files.hpp"
#include "protocol/wire/bulk_messages.hpp"
#include "src/base/os/share_holder.hpp"
#include "src/files/inputs/missed_files.hpp"
#include "src/files/merge/write_back.hpp"
#include "src/files/pack.hpp"
#include "src/files/volumes/volume_list.hpp"
#include "src/site/staging/store/chunk_owner.hpp"

namespace hansa::staging {

// Sends on the bulk lane. False when it was dropped at once (no connection, queue full); what is lost later is noticed.
class BulkSender {
 public:
  virtual ~BulkSender() = default;
  virtual bool send(const SiteName& to, BulkMessage message) = 0;
  // Whether files of this peer are arriving. An answer that is late then waits behind them, and is not lost.
  virtual bool is_receiving_from(const SiteName&) const { return false; }
};

enum class RunLife : std::uint8_t { unknown, alive, ended };  // alive: accepted, queued or running

// A host remembers only this of each guest's user.
inline std::uint32_t hash_of_party(const std::string& user) {
  return static_cast<std::uint32_t>(std::hash<std::string>{}(party_of(user)));
}
inline std::string guest_party(std::uint32_t hash, const SiteName& origin) {
  return std::to_string(hash) + " of " + origin.value;
}
inline ShareHolder holder_of_guest(std::uint32_t party_hash, std::string person, const SiteName& origin) {
  return {.party = "guest " + std::to_string(party_hash), .person = std::move(person), .site = origin.value};
}

// A centre counts as one site, so that it gains nothing by naming more origins. The origins behind it are its parties.
inline ShareHolder holder_behind_centre(const SiteName& centre, const SiteName& owner, std::uint32_t party_hash) {
  return {.party = "guest " + owner.value, .person = std::to_string(party_hash), .site = centre.value};
}
// The name under which the host keeps the files of the run's origin.
inline SiteName owner_name_in(const FetchInputs& command) {
  return name_of_owner(command.origin, command.owner);
}

// Who may read what, from the records of the handoff.
class StagingDirectory {
 public:
  virtual ~StagingDirectory() = default;

  // What was submitted with a job of this origin; its manifest names the inputs. Nothing: no such job here.
  virtual std::optional<EncodedPayload> payload_of(const JobId& job) = 0;
  // Whether this origin has awarded the run to `site` and has not given that epoch up.
  virtual bool is_host(const SiteName& site, const RunKey& run) = 0;
  // Whether this host took the run from `site`.
  virtual bool is_origin(const SiteName& site, const RunKey& run) = 0;
  // What this host knows of a run. Ended: nothing of it is alive, its streams won't grow.
  virtual RunLife life_of(const RunKey& run) = 0;
  // It ended before this host was restored, and its outputs have not been collected since.
  virtual bool collects_anew(const RunKey&) { return false; }
  // Who owns the files of a job of this origin. Nothing for any other job.
  virtual std::optional<ChunkOwner> owner_of(const JobId& job) = 0;
  // The name of the run's party. No guest has the name of an own user.
  virtual std::string user_of(const RunKey& run) = 0;
  // Whose share of workers and links the run takes.
  virtual ShareHolder holder_of_run(const RunKey& run) { return {.party = user_of(run)}; }
  // For a run that came to this host through the centre `peer`, the result of name_of_owner(). Else `peer`.
  virtual SiteName owner_name_of(const RunKey&, const SiteName& peer) { return peer; }
  // Whether a job of this origin has ended, for example because it was cancelled.
  virtual bool has_ended(const JobId&) { return false; }
  // Whose share of the disk it takes. Only an organisation has a `group`.
  virtual std::optional<ChunkOwner> party_of_run(const RunKey& run) { return owner_of(run.job); }

  std::optional<ChunkOwner> organisation_of_run(const RunKey& run) {
    const auto party = party_of_run(run);
    return party && party->group ? party : std::nullopt;
  }
};

// Where runs have their files, and what runs in them; a Backend has exactly this.
class RunFolders {
 public:
  virtual ~RunFolders() = default;
  virtual Result<std::string> folder_of(const RunKey& run) = 0;
  virtual std::string home_of(const RunKey&) const { return {}; }
  virtual std::string stdout_file(const RunKey& run) const = 0;
  virtual std::string stderr_file(const RunKey& run) const = 0;
  virtual Result<RunSteps> steps_of(const RunKey&) { return RunSteps{}; }
  virtual RunUse use_of(const RunKey&) const { return {}; }
  virtual WallTime killed_at(const RunKey&) const { return {}; }
  virtual std::string restless_file_of(const RunKey&) const { return {}; }
  virtual Status signal(const RunKey&, const RunSignal&) { return refusal(ReasonCode::nothing_runs_here); }
};

struct VolumeReading {
  VolumeLimits limits;
  ChunkSink& sink;
  bool reads_all = false;  // also the files that are as they were the last time
};

// Submission folders, read and written with the rights of a local account. Both may take long.
class UserFolders {
 public:
  virtual ~UserFolders() = default;
  // Unless it `reads_all`, the sink may not get the chunks of files that are as they were the last time.
  virtual Result<Manifest> read(const JobHome& home, const BundleLimits& limits, ChunkSink& sink, bool reads_all) = 0;
  virtual Result<WrittenBack> write(const JobHome& home, const WriteBack& plan, ChunkSource& source) = 0;
  // A folder within it, as a volume.
  virtual Result<ContentHash> pack(const JobHome&, const std::string&, const VolumeLimits&, ChunkSink&) {
    return refusal(ReasonCode::nothing_runs_here);
  }
  // The volume of the read-only mount at this path.
  virtual Result<ContentHash> read_mount(const JobHome&, const std::string& /*path*/, const VolumeReading&) {
    return refusal(ReasonCode::nothing_runs_here);
  }
  // Which of these whole records of a list of misses name files that exist here.
  virtual Result<FilesAtHome> find_missed(const JobHome&, const std::string& /*records*/) {
    return refusal(ReasonCode::nothing_runs_here);
  }
  // Whether its path leads to no folder any more, or to another.
  virtual bool is_gone(const JobHome&) { return false; }
  // What is under way fails soon.
  virtual void stop() = 0;
};

// Requests of runs to their origins share the bulk lane. Both return at once.
class RunCalls {
 public:
  virtual ~RunCalls() = default;
  virtual void on_get(const SiteName& from, ApiGet get) = 0;
  virtual void on_data(const SiteName& from, ApiData data) = 0;
};

class OutputVolumes;
class VolumeCache;
class WorkspaceSaves;

// The site's volumes (volumes/volumes.hpp). All return at once, but for stop() and add().
class RunVolumes {
 public:
  using Done = std::function<void(std::optional<InputsFailed>)>;

  virtual ~RunVolumes() = default;
  // Calls `done` once, also after give_up().
  virtual void stage(const FetchInputs& command, Done done) = 0;
  virtual void give_up(const RunKey& run) = 0;
  // Of a run that a former daemon has staged.
  virtual void pin(const RunKey& run, const std::vector<Volume>& volumes) = 0;
  virtual VolumeCache& cache() = 0;
  virtual OutputVolumes& outputs() = 0;
  virtual WorkspaceSaves& workspaces() = 0;
  virtual std::vector<StagedVolume> staged(const SiteName& origin, const std::vector<Volume>& volumes) = 0;
  // Keeps what `pack` reads among a user's volumes.
  using Pack = std::function<Result<ContentHash>(const VolumeReading&)>;
  virtual Result<Volume> add(const ChunkOwner& user, const Pack& pack) = 0;
  // False, and the message is untouched, when it is not about volumes.
  virtual bool take(const SiteName& from, BulkMessage& message) = 0;
  virtual void on_link(const SiteName& peer, bool up) = 0;
  virtual void stop() = 0;
};

class BackendFolders final : public RunFolders {
 public:
  explicit BackendFolders(Backend& backend) : backend_(backend) {}
  Result<std::string> folder_of(const RunKey& run) override { return backend_.folder_of(run); }
  std::string home_of(const RunKey& run) const override { return backend_.home_of(run); }
  std::string stdout_file(const RunKey& run) const override { return backend_.stdout_file(run); }
  std::string stderr_file(const RunKey& run) const override { return backend_.stderr_file(run); }
  Result<RunSteps> steps_of(const RunKey& run) override { return backend_.steps_of(run); }
  RunUse use_of(const RunKey& run) const override { return backend_.use_of(run); }
  WallTime killed_at(const RunKey& run) const override { return backend_.killed_at(run); }
  std::string restless_file_of(const RunKey& run) const override { return backend_.restless_file_of(run); }
  Status signal(const RunKey& run, const RunSignal& signal) override { return backend_.signal(run, signal); }

 private:
  Backend& backend_;
};

}  // namespace hansa::staging
