// VolumeService: decides whose volumes and data sets a caller reaches, and ties them to this site's jobs and policy.
//
// A job at another site uploads nothing, and reaches only the volumes that it has itself: its host may speak for it.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "hansa/volume_handler.hpp"
#include "src/bundle/volume_pack.hpp"
#include "src/service/ask_controller.hpp"
#include "src/service/dataset_catalogue.hpp"
#include "src/service/run_index.hpp"
#include "src/staging/volumes/volumes.hpp"

namespace hansa {

class VolumeService final : public VolumeHandler {
 public:
  struct Parts {
    AskController controller;
    RunIndex& directory;
    staging::BulkSender& sender;
    StagingHandler& handler;
    std::function<WallTime()> clock;
    std::vector<Pool> pools;
  };
  VolumeService(staging::VolumeOptions options, Parts parts);
  // Before anything else.
  Status restore(const std::vector<RunRecord>& runs);
  staging::Volumes& volumes() { return volumes_; }

  // Of a folder that the daemon itself has filled.
  Result<Volume> add_folder(const Caller& caller, const staging::VolumeSource& source);

  VolumeQuota quota(const Caller& caller) override;
  std::vector<ContentHash> missing_chunks(const Caller& caller, std::vector<ContentHash> hashes) override;
  Status put_chunk(const Caller& caller, const ContentHash& hash, std::string_view zstd) override;
  Result<Volume> commit(const Caller& caller, const ContentHash& hash) override;
  Result<Volume> find(const Caller& caller, const ContentHash& hash) override;
  Result<std::vector<std::string>> settle(const Caller& caller, JobRequest& request, bool is_quote) override;

  // In dataset_service.cpp.
  Status put_file(const Caller& caller, const std::string& name, const std::string& path, std::uint64_t offset,
                  std::string_view bytes) override;
  Result<Dataset> add_dataset(const Caller& caller, const NewDataset& added) override;
  std::vector<Dataset> list_datasets(const Caller& caller) override;
  Status remove_dataset(const Caller& caller, const std::string& which, const std::string& owner) override;
  Result<DatasetCopy> copy_dataset(const Caller& caller, const std::string& which, const SiteName& site) override;

 private:
  // One version of a data set, and where it may go.
  struct Chosen {
    Volume volume;
    std::vector<SiteName> sites;  // empty: all
  };

  const SiteName& self() const { return volumes_.options().self; }
  staging::UserVolumes& store_of(const Caller& caller);
  Shared<JobRequest> request_of(const JobId& job) const;
  std::set<ContentHash> needed_by(const ContentHash& user) const;
  ApiReply ask(ApiCall call) const;
  Result<SiteName> site_declaring(const std::string& name) const;
  Result<Chosen> choose(const Caller& caller, const std::string& which);
  Result<std::vector<std::string>> settle_datasets(const Caller& caller, JobRequest& request);
  Result<PolicyAnswer> ask_policy(const SiteName& origin, const VolumeOffer& offer) const;
  Status may_send(const SiteName& site, const VolumeOffer& offer) const;
  Status admits(const SiteName& from, const VolumeOffer& offer) const;

  const Parts parts_;
  DatasetCatalogue catalogue_;
  staging::Volumes volumes_;  // last: its threads use what is above
};

}  // namespace hansa
