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

// Where a user's data set may go. No sites means all.
struct DatasetRestriction {
  ContentHash user;
  std::string name;
  std::vector<SiteName> sites;
  ContentHash oldest_version;  // tells it from an earlier data set of that name
};

class DatasetCatalogue {
 public:
  explicit DatasetCatalogue(std::string folder) : folder_(std::move(folder)) {}
  // Fails for a file that can't be read: its volumes would be taken for garbage.
  Status load();

  // `user` is ChunkOwner::id. The last version of the answer is the chosen one.
  std::optional<Dataset> find(const ContentHash& user, const DatasetChoice& choice) const;
  std::vector<Dataset> list(const std::optional<ContentHash>& user) const;
  // The same files as in the newest version make no new one.
  Result<Dataset> add(const ContentHash& user, const std::string& owner, const NewDataset& added,
                      DatasetVersion version, const std::optional<RunKey>& writer = {});
  // `not_found` if there is no such data set.
  Status set_sites(const DatasetRestriction& restriction);
  Status set_machine(const ContentHash& user, const std::string& name, const MachineRecord& machine);
  // Marks the newest version of these data sets as the one that a restore has left.
  Status note_restore(const std::function<bool(const Dataset&)>& is_concerned);
  // Returns the versions that went.
  Result<std::vector<DatasetVersion>> remove(const ContentHash& user, const DatasetChoice& choice);

 private:
  Status save(const ContentHash& user, const Dataset& dataset);

  const std::string folder_;
  mutable std::mutex mutex_;
  std::map<ContentHash, std::map<std::string, Dataset>> by_user_;
};

}  // namespace hansa
