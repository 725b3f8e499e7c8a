// What the gateway may ask of a site, taken to whoever answers it: jobs and sites to the brain, files and logs to
// staging.
#pragma once

#include <memory>

#include "hansa/audit.hpp"
#include "hansa/run_files_handler.hpp"
#include "hansa/types/api.hpp"
#include "src/site/requests/ask_controller.hpp"
#include "src/site/requests/federation_service.hpp"
#include "src/site/requests/request_limit.hpp"
#include "src/site/requests/run_index.hpp"
#include "src/site/staging/service.hpp"

namespace hansa {

// What the controller does not know of the site's status.
struct DaemonHealth {
  std::vector<SiteProblem> problems;
  WallTime last_backup;
};

class ApiService final : public ApiHandler, public RunFilesHandler {
 public:
  struct Parts {
    AskController controller;
    RunIndex* directory = nullptr;
    staging::StagingService* staging = nullptr;
    FederationService* trust = nullptr;
    std::function<std::string()> metrics;
    SiteName site;
    std::function<void(AuditNote)> audit = [](AuditNote) {};
    std::function<DaemonHealth()> health = [] { return DaemonHealth(); };
    const Backend* backend = nullptr;
    std::function<void(std::vector<AuditNote>)> audit_all = [](const std::vector<AuditNote>&) {};
  };
  explicit ApiService(Parts parts) : parts_(std::move(parts)) {}

  void call(const Caller& caller, ApiCall call, std::function<void(ApiReply)> answer) override;
  void read_log(const Caller& caller, const JobName& job, LogWish log, std::uint64_t offset, Duration wait,
                std::function<void(Result<LogPiece>)> answer) override;
  void output_manifest(const Caller& caller, const JobName& job, OutputsWish wish,
                       std::function<void(Result<JobOutputs>)> answer) override;
  void missing_chunks(const Caller& caller, std::vector<ContentHash> hashes,
                      std::function<void(Result<std::vector<ContentHash>>)> answer) override;
  void put_chunk(const Caller& caller, const ContentHash& hash, std::string zstd,
                 std::function<void(Status)> answer) override;
  void get_output_chunk(const Caller& caller, const JobName& job, const ContentHash& hash,
                        std::function<void(Result<std::string>)> answer) override;
  void delete_results(const Caller& caller, const JobName& job, std::function<void(Status)> answer) override;
  std::string metrics() override { return parts_.metrics(); }
  // As it was submitted. Reads the journal.
  Result<JobPayload> source_of(const Caller& caller, const JobName& job) const;
  // In run_files_service.cpp.
  void list_run_files(const Caller& caller, const JobName& job, RunFilesQuery query,
                      std::function<void(Result<RunFilesAnswer>)> answer) override;
  void read_run_files(const Caller& caller, const JobName& job, std::vector<FileSlice> slices,
                      std::function<void(Result<FileSlices>)> answer) override;
  void read_use(const Caller& caller, const JobName& job, std::function<void(Result<RunUse>)> answer) override;
  void list_steps(const Caller& caller, const JobName& job, std::function<void(Result<RunSteps>)> answer) override;
  void signal_job(const Caller& caller, const JobName& job, const RunSignal& signal,
                  std::function<void(Status)> answer) override;

 private:
  template <class Answer>
  using AskHost = std::function<void(const RunKey&, const SiteName&, std::function<void(Result<Answer>)>)>;
  template <class Answer>
  void ask_host_or_outcome(const Caller& caller, const JobName& job, const AskHost<Answer>& ask_host,
                           Answer (*of_outcome)(const Outcome&), std::function<void(Result<Answer>)> answer);
  Parts parts_;
  RequestLimit limit_;

  struct Found {
    JobId id;
    RunIndex::Placed placed;
  };
  Result<Found> find(const Caller& caller, const JobName& name) const;
  Result<Found> find_run(const Caller& caller, const JobName& name) const;  // the job's latest, at its host
  Status check_inputs(const Caller& caller, const SubmitJobs& call) const;
  std::function<void(ApiReply)> with_machines(const GetJob& call, std::function<void(ApiReply)> answer) const;
  void attach_payload(ActOnJob& call) const;
  bool runs_a_machine_again(const Caller& caller, const ActOnJob& call) const;
  void act_on_machine(const Caller& caller, const ActOnJob& call, std::function<void(ApiReply)> answer) const;
  std::function<void(ApiReply)> audited(const Caller& caller, const ActOnJobs& call,
                                        std::function<void(ApiReply)> answer) const;
  static std::function<void(ApiReply)> audited(const Caller& caller, const ActOnSite& call,
                                               std::function<void(ApiReply)> answer);
};

}  // namespace hansa
