// A run's outputs: what its globs select in its folder, and its two streams, as one manifest in the chunk store.
//
// The streams are the entries ".hansa/stdout" and ".hansa/stderr", which no job can name otherwise; an empty one is
// left out unless it is still to become a file (-o run.log), and an absent stream reads as an empty one. The manifest
// itself is stored as a chunk and named by its hash, so that its origin can fetch it by that name alone. Without any
// entry there is nothing to fetch, and the hash is zero.
//
// As much comes home as can: each result that can't is left out and named with its reason.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "hansa/types/bundle.hpp"
#include "hansa/types/ids.hpp"
#include "hansa/types/job.hpp"
#include "src/files/pack.hpp"
#include "src/site/staging/seams.hpp"

namespace hansa::staging {

struct Collected {
  Manifest manifest;
  ContentHash hash;
  std::uint64_t bytes = 0;
  MissingResults missing;
  Reason unmatched;  // the patterns that matched nothing
};

struct WantedOutputs {
  std::vector<std::string> globs;
  std::string stdout_path;  // as the user named the streams; empty: not at all
  std::string stderr_path;
  const Manifest* unless_in = nullptr;  // files that are as this list has them are no outputs
  std::string layout{};                 // which file each of those became (folder_changes.hpp)
  std::string sent_from{};              // their folder at home
  bool has_stream_files = false;        // the run made them where its user wants them
  bool with_home = false;               // also what it left in its temporary home
  bool only_if_whole = false;           // no file is read if some would have to be left out
  bool is_incomplete = false;           // the list says that the run changed other files too
  // Of an organisation: how many of so many bytes fit into its share, and what is said of the others.
  std::function<std::uint64_t(std::uint64_t bytes)> reserve{};
  Reason beyond_share{};
  std::vector<std::string> dataset_folders{};    // they travel as volumes, and their namesakes at home stay as they are
  std::map<std::string, std::string> options{};  // they name the paths of its mounts
  // Of a job in the copy of a workspace: the globs select among these paths of the copy.
  const std::set<std::string>* changed_in_copy = nullptr;
};

WantedOutputs wanted_outputs(const JobPayload& payload);

MissingResult missing_file(const std::string& path, Reason why);
// Adds an entry that the manifest names or would name. A stream is called as its user named it, and not missed when
// that is /dev/null.
void miss_entry(MissingResults& missing, const std::string& path, const Reason& why, const WantedOutputs& wanted);
// Adds all entries, because this site's disk goes on refusing their list.
void miss_all(const Manifest& outputs, const Error& error, const WantedOutputs& wanted, MissingResults& missing);

// An Error when the sink gives one. If that is a refusal, only the file that it concerns is missing.
Result<Collected> collect_outputs(RunFolders& folders, const RunKey& run, const WantedOutputs& wanted,
                                  const BundleLimits& limits, ChunkSink& sink);

}  // namespace hansa::staging
