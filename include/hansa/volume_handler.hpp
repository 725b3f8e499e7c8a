// What the gateway may ask about a caller's volumes and data sets. From any thread; every call may block.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/api.hpp"
#include "hansa/types/dataset_link.hpp"
#include "hansa/types/folder_upload.hpp"
#include "hansa/types/volume.hpp"

namespace hansa {

struct DatasetVersion {
  std::uint32_t number = 0;
  ContentHash hash;
  std::uint64_t bytes = 0;
  std::uint64_t files = 0;
  WallTime added;
  std::string linked_to{};  // "s3://lab/scans", if its files stay there
};

// What makes a workspace a development machine.
struct MachineRecord {
  std::uint64_t job = 0;         // the number of its latest job
  std::uint64_t time_s = 0;      // that job is stopped so long after its start
  std::string settings;          // as JSON
  std::uint64_t former_job = 0;  // whose files that job began with
};

struct Dataset {
  std::string name;
  std::string owner;
  std::vector<SiteName> sites;           // that it may go to, beside its own; empty: all
  std::vector<DatasetVersion> versions;  // the oldest first
  std::uint32_t last_number = 0;         // that of a removed version is not used again
  std::optional<RunKey> writer{};        // of a workspace: only this run and later ones of its job add versions
  std::string image{};                   // of a saved image: where it came from, with its digest
  std::optional<MachineRecord> machine{};
  std::uint32_t restored_version = 0;  // of a workspace: its newest version when the site was last restored
};

struct Workspace {
  std::string name;
  std::string owner;
  std::vector<DatasetVersion> versions;
  std::string job{};  // that has it now
  Reason problem{};   // why that job's last save failed
  std::optional<MachineRecord> machine{};
  bool is_restored = false;  // its newest version is the one that a restore of the site has left
};

struct NewDataset {
  std::string name;
  std::optional<ContentHash> volume;           // nothing: the files that were uploaded one by one
  std::optional<std::vector<SiteName>> sites;  // nothing: as before
  std::string image{};
  std::optional<BucketAccess> link{};  // `volume` then holds only the list of the objects
};

struct DatasetCopy {
  DatasetVersion version;
  std::uint64_t bytes_there = 0;
  bool is_whole = false;
};

struct VolumeQuota {
  std::uint64_t bytes_max = 0;  // of one volume
  std::uint64_t files_max = 0;
  std::uint64_t quota_bytes = 0;
  std::uint64_t used_bytes = 0;
};

class VolumeHandler {
 public:
  virtual ~VolumeHandler() = default;

  virtual VolumeQuota quota(const Caller& caller) = 0;
  virtual std::vector<ContentHash> missing_chunks(const Caller& caller, std::vector<ContentHash> hashes) = 0;
  virtual Status put_chunk(const Caller& caller, const ContentHash& hash, std::string_view zstd) = 0;
  virtual Result<Volume> commit(const Caller& caller, const ContentHash& hash) = 0;
  virtual Result<Volume> find(const Caller& caller, const ContentHash& hash) = 0;
  // One zstd frame, of a volume that the caller has stored.
  virtual Result<std::string> get_chunk(const Caller& caller, const ContentHash& volume, const ContentHash& hash) = 0;
  // Checks that a new job's volumes are the caller's, and turns its wishes for the caller's data sets into volumes.
  // Returns notes for the user.
  virtual Result<std::vector<std::string>> settle(const Caller& caller, JobRequest& request, bool is_quote) = 0;

  // `which` is NAME or NAME@VERSION. Operators list the data sets of all users, and may name an `owner`.
  virtual Status put_file(const Caller& caller, const std::string& name, const std::string& path, std::uint64_t offset,
                          std::string_view bytes) = 0;
  virtual Result<Dataset> add_dataset(const Caller& caller, const NewDataset& added) = 0;
  virtual std::vector<Dataset> list_datasets(const Caller& caller) = 0;
  virtual Status remove_dataset(const Caller& caller, const std::string& which, const std::string& owner) = 0;
  virtual Result<DatasetCopy> copy_dataset(const Caller& caller, const std::string& which, const SiteName& site) = 0;

  // As for data sets, but the members of an organisation share none.
  // With `of_organisation`, also those of colleagues and former members. Their hashes are zero.
  virtual std::vector<Workspace> list_workspaces(const Caller& caller, bool of_organisation) = 0;
  virtual Status remove_workspace(const Caller& caller, const std::string& which, const std::string& owner) = 0;
  // Waits until its newest version has what its job has written so far.
  virtual Status save_workspace(const Caller& caller, const std::string& name) = 0;
  // Creates the workspace if the caller has none of that name.
  virtual Status keep_machine(const Caller& caller, const std::string& name, const MachineRecord& machine) = 0;

  // Returns how many bytes of that file have arrived.
  virtual Result<std::uint64_t> put_piece(const Caller& caller, const UploadName& upload, const FilePiece& piece) = 0;
  // Makes a version once the selection has so many whole files. May be repeated, also after a restart.
  virtual Result<UploadProgress> finish_upload(const Caller& caller, const UploadName& upload, std::uint64_t files) = 0;
  // The bytes of unfinished ones, by their data set.
  virtual std::map<std::string, std::uint64_t> list_uploads(const Caller& caller) = 0;
  virtual Status discard_upload(const Caller& caller, const std::string& dataset) = 0;
};

}  // namespace hansa
