// VolumeService: decides whose volumes and data sets a caller reaches, and ties them to this site's jobs and policy.
//
// A job at another site can't upload, and can reach only its own volumes, because its host can act in its name.
#pragma once

#include <atomic>
#include <functional>
#include <future>
#include <set>
#include <string>
#include <vector>

#include "hansa/volume_handler.hpp"
#include "src/base/os/fair_workers.hpp"
#include "src/files/volumes/volume_pack.hpp"
#include "src/site/requests/ask_controller.hpp"
#include "src/site/requests/dataset_catalogue.hpp"
#include "src/site/requests/image_needs.hpp"
#include "src/site/requests/run_index.hpp"
#include "src/site/requests/workspace_catalogue.hpp"
#include "src/site/staging/volumes/volumes.hpp"
#include "src/site/systems/published_systems.hpp"

namespace hansa {

Status check_dataset_name(const std::string& name);

class VolumeService final : public VolumeHandler {
 public:
  struct Parts {
    AskController controller;
    RunIndex& directory;
    staging::BulkSender& sender;
    StagingHandler& handler;
    std::function<WallTime()> clock;
    std::vector<Pool> pools;
    staging::CurrentFolder current_folder_of{};
    // Called from any thread. It may block briefly.
    std::function<bool(const std::string& user)> is_suspended = [](const std::string&) { return false; };
    // Called from any thread when a user has changed the sites to which a data set may go.
    std::function<void(const DatasetRestriction&)> on_restricted = [](const DatasetRestriction&) {};
    const PublishedSystems* systems = nullptr;
  };
  VolumeService(staging::VolumeOptions options, Parts parts);
  ~VolumeService() override { stopping_ = true; }
  // Loads the catalogue and pins the volumes of stored runs. Call it before any other method.
  Status restore(const std::vector<RunRecord>& runs);
  // Marks the workspaces as restored from a backup, so that their users are warned. Call it right after restore().
  Status note_restore(const std::vector<JobRecord>& jobs) { return workspaces_.note_restore(jobs); }
  staging::Volumes& volumes() { return volumes_; }
  staging::UserVolumes& store_of(const Caller& caller);
  // Fails if the user is suspended. Long-running work calls this between its steps.
  Status may_go_on(const std::string& user) const;

  // add_folder() makes a volume of a folder that the daemon itself has filled. An error from `on_chunk` aborts it.
  using OnChunk = std::function<Status(std::uint64_t bytes)>;
  Result<Volume> add_folder(const Caller& caller, const staging::VolumeSource& source, const OnChunk& on_chunk = {});

  VolumeQuota quota(const Caller& caller) override;
  std::vector<ContentHash> missing_chunks(const Caller& caller, std::vector<ContentHash> hashes) override;
  Status put_chunk(const Caller& caller, const ContentHash& hash, std::string_view zstd) override;
  Result<Volume> commit(const Caller& caller, const ContentHash& hash) override;
  Result<Volume> find(const Caller& caller, const ContentHash& hash) override;
  Result<std::string> get_chunk(const Caller& caller, const ContentHash& volume, const ContentHash& hash) override;
  Result<std::vector<std::string>> settle(const Caller& caller, JobRequest& request, bool is_quote) override;

  Status put_file(const Caller& caller, const std::string& name, const std::string& path, std::uint64_t offset,
                  std::string_view bytes) override;
  Result<Dataset> add_dataset(const Caller& caller, const NewDataset& added) override;
  Status set_sites(const DatasetRestriction& restriction) { return catalogue_.set_sites(restriction); }
  std::vector<Dataset> list_datasets(const Caller& caller) override;
  Status remove_dataset(const Caller& caller, const std::string& which, const std::string& owner) override;
  Result<DatasetCopy> copy_dataset(const Caller& caller, const std::string& which, const SiteName& site) override;

  std::vector<Workspace> list_workspaces(const Caller& caller, bool of_organisation) override {
    return workspaces_.list(caller, of_organisation);
  }
  Status remove_workspace(const Caller& caller, const std::string& which, const std::string& owner) override {
    return workspaces_.remove(caller, which, owner);
  }
  Status save_workspace(const Caller& caller, const std::string& name) override {
    return workspaces_.save(caller, name);
  }
  Status keep_machine(const Caller& caller, const std::string& name, const MachineRecord& machine) override {
    return workspaces_.keep_machine(caller, name, machine);
  }

  // In saved_images.cpp. An image has a volume for each architecture, and replaces one of the same name.
  Status save_image(const Caller& caller, const std::string& name, const std::vector<Volume>& image);
  std::map<std::string, std::vector<Volume>> saved_images(const Caller& caller) const;
  Status remove_image(const Caller& caller, const std::string& name, const std::vector<Volume>& except = {});

  Result<std::uint64_t> put_piece(const Caller& caller, const UploadName& upload, const FilePiece& piece) override;
  Result<UploadProgress> finish_upload(const Caller& caller, const UploadName& upload, std::uint64_t files) override;
  std::map<std::string, std::uint64_t> list_uploads(const Caller& caller) override;
  Status discard_upload(const Caller& caller, const std::string& dataset) override;

 private:
  struct Chosen {
    Volume volume;
    std::vector<SiteName> sites;  // empty: all
  };

  // An upload that a worker is turning into a version of a data set.
  struct Storing {
    std::atomic<std::uint64_t> bytes = 0;
    std::promise<Result<UploadProgress>> told;
    std::shared_future<Result<UploadProgress>> answer = told.get_future();

    bool ends_within(Duration time) const { return answer.wait_for(time) == std::future_status::ready; }
  };

  const SiteName& self() const { return volumes_.options().self; }
  Shared<JobRequest> request_of(const JobId& job) const;
  bool job_names(const SiteName& site, const JobId& job, const ContentHash& volume) const;
  std::set<ContentHash> needed_by(const ContentHash& user) const;
  ApiReply ask(ApiCall call) const;
  // Warns if the job will run in a copy of a workspace whose last save failed. Otherwise empty.
  Reason warning_of_copy(const Caller& caller, const JobRequest& request) const;
  Result<SiteName> site_declaring(const std::string& name) const;
  Result<Chosen> choose(const Caller& caller, const std::string& which);
  Result<std::vector<std::string>> settle_datasets(const Caller& caller, JobRequest& request);
  Result<PolicyAnswer> ask_policy(const SiteName& origin, const VolumeOffer& offer) const;
  Status may_send(const SiteName& site, const VolumeOffer& offer) const;
  Status admits(const SiteName& from, const VolumeOffer& offer) const;
  Status check_own_name(const Caller& caller, const std::string& name) const;
  Result<Dataset> add_version(const Caller& caller, const NewDataset& added, const Volume& volume);
  Status settle_outputs(const Caller& caller, JobRequest& request) const;
  bool is_made_before(const Caller& caller, const JobRequest& request, const std::string& name) const;
  Result<Chosen> choose_or_await(const Caller& caller, JobRequest& request, const std::string& which);
  Result<std::uint32_t> add_made_version(const JobRequest& request, const Volume& volume);

  Result<UploadProgress> store_upload(const Caller& caller, const UploadName& upload, std::uint64_t files,
                                      std::atomic<std::uint64_t>& stored_bytes);
  std::shared_ptr<Storing> start_or_join(const Caller& caller, const UploadName& upload, std::uint64_t files);
  void forget_storing(const std::string& key);

  const Parts parts_;
  ImageNeeds image_needs_;
  DatasetCatalogue catalogue_;
  WorkspaceCatalogue workspaces_{catalogue_, parts_.directory, &volumes_, parts_.clock};
  std::atomic<bool> stopping_ = false;
  std::mutex storing_mutex_;
  std::map<std::string, std::shared_ptr<Storing>> storing_;  // by UserVolumes::selection_folder()
  // Declared last, so that they are destroyed first: their threads use the members above.
  staging::Volumes volumes_;
  FairWorkers upload_workers_{SharedResource::stored_uploads};
};

}  // namespace hansa
