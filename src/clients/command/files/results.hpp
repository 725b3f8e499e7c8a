// Lists and downloads the results of a job for `hansa fetch`.
//
// Once the job has ended, its results are at its origin, as a manifest and chunks. Before that, and for what was not
// collected, they are files in the run's folder at its host (host_files.cpp).
#pragma once

#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "hansa/types/bundle.hpp"
#include "hansa/types/result.hpp"
#include "src/clients/command/http/daemon.hpp"
#include "src/files/unpack.hpp"

namespace hansa::client {

class DaemonChunks final : public staging::ChunkSource {
 public:
  DaemonChunks(Daemon& daemon, std::string job) : daemon_(daemon), job_(std::move(job)) {}
  Result<std::string> read(const ContentHash& hash) override;

 private:
  Daemon& daemon_;
  std::string job_;
};

struct ResultFiles {
  Manifest manifest;     // paths below the target folder; files that are at the host have no chunks
  bool at_host = false;  // false: the files are at the job's origin
  std::map<std::string, std::string> host_paths;  // maps a path here to that at the host, where they differ
  std::vector<std::string> remarks;               // what is not listed, and why
  bool is_latest = false;                         // the job has not ended; these are results of its earlier runs
};

struct Fetched {
  std::size_t files = 0;
  std::uint64_t bytes = 0;
  std::vector<std::string> left_out;  // a sentence for each file that was not fetched
  std::vector<std::string> remarks;   // sentences about files that were fetched
};

// Which files to fetch. `only` has patterns in the syntax of --output; without any, all files are fetched.
struct FetchSelection {
  std::vector<std::string> only;
  std::string folder;  // the target; a log whose name is taken there is renamed. Empty: nothing is written
  bool from_host = false;
  bool deleted = false;  // fetch the files that the job deleted in its submission folder, instead of its results
};

// Lists the results at the job's origin. `job` is the API's view. Standard output and error get the names from sbatch's
// --output and --error; of a path that leads out of the folder only the file name is kept.
Result<ResultFiles> results_at_home(Daemon& daemon, const nlohmann::json& job, const FetchSelection& wish);
// Lists files at the job's host. Without `wish.from_host`, these are a running job's results so far. With it, they are
// the files that `wish.only` selects, or else all that are neither at the origin nor unchanged inputs.
Result<ResultFiles> files_at_host(Daemon& daemon, const nlohmann::json& job, const FetchSelection& wish);

// Downloads the files, and stops at an error. Only a file at the host that can't be read is left out instead.
Result<Fetched> bring(Daemon& daemon, const nlohmann::json& job, const ResultFiles& files, const std::string& folder);
Result<Fetched> bring_from_host(Daemon& daemon, const std::string& job, const ResultFiles& files,
                                const std::string& folder);

// The file names of a job's standard output and error.
struct StreamNames {
  std::string out;
  std::string err;
};
// Renames standard output and error in the manifest, and returns the new names. A stream that is absent has none.
StreamNames name_streams(Manifest& manifest, const StreamNames& patterns, const nlohmann::json& job,
                         const std::string& folder);

// Removes the entries that match no pattern. Without patterns it keeps all.
Status keep_only(Manifest& manifest, const std::vector<std::string>& patterns);
// Returns the patterns that match no entry of the manifest.
std::vector<std::string> unmatched(const Manifest& manifest, const std::vector<std::string>& patterns);

}  // namespace hansa::client
