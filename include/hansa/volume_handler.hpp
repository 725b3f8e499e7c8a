// What the gateway may ask about a caller's volumes and data sets. Any thread may call, and every call may block.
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
  std::string linked_to{};  // the object store that holds the files of a linked data set: "s3://lab/scans"
};

// What makes a workspace a development machine.
struct MachineRecord {
  std::uint64_t job = 0;         // the number of its latest job
  std::uint64_t time_s = 0;      // that job is stopped this many seconds after its start
  std::string settings;          // as JSON
  std::uint64_t former_job = 0;  // the earlier job whose files the latest job began with
};

struct Dataset {
  std::string name;
  std::string owner;
  std::vector<SiteName> sites;           // the other sites that may get it; empty: all
  std::vector<DatasetVersion> versions;  // the oldest first
  std::uint32_t last_number = 0;         // the highest version so far; numbers of removed versions are not reused
  std::optional<RunKey> writer{};        // of a workspace: only this run and later ones of its job add versions
  std::string image{};                   // of a saved image: where it came from, with its digest
  std::optional<MachineRecord> machine{};
  std::uint32_t restored_version = 0;  // of a workspace: its newest version when the site was last restored
};

struct Workspace {
  std::string name;
  std::string owner;
  std::vector<DatasetVersion> versions;
  std::string job{};  // the job that is using it now
  Reason problem{};   // why that job's last save failed
  std::optional<MachineRecord> machine{};
  bool is_restored = false;  // the site was restored from a backup, and no version was saved since
};

struct NewDataset {
  std::string name;
  std::optional<ContentHash> volume;           // absent: use the files that put_file() has uploaded
  std::optional<std::vector<SiteName>> sites;  // absent: keep the data set's present sites
  std::string image{};
  std::optional<BucketAccess> link{};  // for a linked data set; `volume` then holds only the list of its objects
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
  // Returns a chunk, as one zstd frame, of a volume that the caller has stored.
  virtual Result<std::string> get_chunk(const Caller& caller, const ContentHash& volume, const ContentHash& hash) = 0;
  // Checks that a new job's volumes are the caller's, and resolves the caller's data sets that it names into volumes.
  // Returns notes for the user.
  virtual Result<std::vector<std::string>> settle(const Caller& caller, JobRequest& request, bool is_quote) = 0;

  // Data sets. `which` is NAME or NAME@VERSION. Operators list those of all users, and may name an `owner`.
  virtual Status put_file(const Caller& caller, const std::string& name, const std::string& path, std::uint64_t offset,
                          std::string_view bytes) = 0;
  virtual Result<Dataset> add_dataset(const Caller& caller, const NewDataset& added) = 0;
  virtual std::vector<Dataset> list_datasets(const Caller& caller) = 0;
  virtual Status remove_dataset(const Caller& caller, const std::string& which, const std::string& owner) = 0;
  virtual Result<DatasetCopy> copy_dataset(const Caller& caller, const std::string& which, const SiteName& site) = 0;

  // Workspaces work like data sets, but the members of an organisation do not share them. With `of_organisation`, the
  // list also has the workspaces of colleagues and former members, with their hashes set to zero.
  virtual std::vector<Workspace> list_workspaces(const Caller& caller, bool of_organisation) = 0;
  virtual Status remove_workspace(const Caller& caller, const std::string& which, const std::string& owner) = 0;
  // Blocks until the workspace's newest version holds what its job has written so far.
  virtual Status save_workspace(const Caller& caller, const std::string& name) = 0;
  // Stores a development machine's record. Creates the workspace if the caller has none of that name.
  virtual Status keep_machine(const Caller& caller, const std::string& name, const MachineRecord& machine) = 0;

  // Stores a piece of a file. Returns how many bytes of that file have arrived.
  virtual Result<std::uint64_t> put_piece(const Caller& caller, const UploadName& upload, const FilePiece& piece) = 0;
  // Makes a data set version once `files` whole files have arrived. The call may be repeated, also after a restart.
  virtual Result<UploadProgress> finish_upload(const Caller& caller, const UploadName& upload, std::uint64_t files) = 0;
  // Returns the bytes that each unfinished upload holds, by the name of its data set.
  virtual std::map<std::string, std::uint64_t> list_uploads(const Caller& caller) = 0;
  virtual Status discard_upload(const Caller& caller, const std::string& dataset) = 0;
};

}  // namespace hansa
