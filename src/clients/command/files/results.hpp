// The results of a job as `hansa fetch` sees them: which there are, where they are, and how they come into a folder.
//
// They are home once the job has ended, as a manifest and chunks. Before that, and for what was not collected, they are
// files in the run's folder at its host (host_files.cpp).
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
  Manifest manifest;     // paths as they are written below the folder; of files at the host without chunks
  bool at_host = false;  // else home
  std::map<std::string, std::string> host_paths;  // at the host: of those that have another path there
  std::vector<std::string> remarks;               // what is not listed, and why
  bool is_latest = false;                         // the job has not ended, and its earlier runs left these
};

struct Fetched {
  std::size_t files = 0;
  std::uint64_t bytes = 0;
  std::vector<std::string> left_out;  // sentences
  std::vector<std::string> remarks;   // likewise, of files that are there
};

// Which files are wanted. Patterns are those of --output; none select everything.
struct FetchWish {
  std::vector<std::string> only;
  std::string folder;  // where they go: a stream whose name is taken there gets another. Empty: nowhere
  bool from_host = false;
  bool deleted = false;  // what the job deleted in its submission folder, in place of its results
};

// Of a job, given as the API shows it. Streams are called as the job's user wished (sbatch's --output and --error); a
// path that leads out of the folder gives its last part.
Result<ResultFiles> results_at_home(Daemon& daemon, const nlohmann::json& job, const FetchWish& wish);
// Without from_host: the results so far of a job that runs. With it: what is neither home nor an input as it was, or
// whatever `only` selects.
Result<ResultFiles> files_at_host(Daemon& daemon, const nlohmann::json& job, const FetchWish& wish);

// An error ends the whole; a single file that can't be had is left out, which only files at the host are.
Result<Fetched> bring(Daemon& daemon, const nlohmann::json& job, const ResultFiles& files, const std::string& folder);
Result<Fetched> bring_from_host(Daemon& daemon, const std::string& job, const ResultFiles& files,
                                const std::string& folder);

// What the job's user calls its streams.
struct StreamNames {
  std::string out;
  std::string err;
};
// Gives the streams in a manifest their names. Returns these; empty for one that is not in it any more.
StreamNames name_streams(Manifest& manifest, const StreamNames& patterns, const nlohmann::json& job,
                         const std::string& folder);

// Drops what none of the patterns selects.
Status keep_only(Manifest& manifest, const std::vector<std::string>& patterns);
// Patterns that select nothing of it.
std::vector<std::string> unmatched(const Manifest& manifest, const std::vector<std::string>& patterns);

}  // namespace hansa::client
