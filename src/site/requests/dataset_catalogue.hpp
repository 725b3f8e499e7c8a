// DatasetCatalogue: the names and versions of users' data sets. Any thread.
//
// Each data set is a text file beside its owner's volumes, so a copy of that folder is complete.
#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "hansa/types/dataset_choice.hpp"
#include "hansa/volume_handler.hpp"

namespace hansa {

// The sites to which a user's data set may go. An empty list means all sites.
struct DatasetRestriction {
  ContentHash user;
  std::string name;
  std::vector<SiteName> sites;
  ContentHash oldest_version;  // distinguishes this data set from an earlier one of the same name
};

class DatasetCatalogue {
 public:
  explicit DatasetCatalogue(std::string folder) : folder_(std::move(folder)) {}
  // Fails if any file is unreadable. Skipping it would let the garbage collector delete that data set's volumes.
  Status load();

  // `user` is a ChunkOwner::id. The chosen version is the last one in the result's `versions`.
  std::optional<Dataset> find(const ContentHash& user, const DatasetChoice& choice) const;
  std::vector<Dataset> list(const std::optional<ContentHash>& user) const;
  // Adds no version if the files equal those of the newest version.
  Result<Dataset> add(const ContentHash& user, const std::string& owner, const NewDataset& added,
                      DatasetVersion version, const std::optional<RunKey>& writer = {});
  Status set_sites(const DatasetRestriction& restriction);
  Status set_machine(const ContentHash& user, const std::string& name, const MachineRecord& machine);
  // Marks the newest version of each selected data set as restored from a backup.
  Status note_restore(const std::function<bool(const Dataset&)>& is_concerned);
  Result<std::vector<DatasetVersion>> remove(const ContentHash& user, const DatasetChoice& choice);

 private:
  Status save(const ContentHash& user, const Dataset& dataset);

  const std::string folder_;
  mutable std::mutex mutex_;
  std::map<ContentHash, std::map<std::string, Dataset>> by_user_;
};

}  // namespace hansa
