// Logs: reading a run's streams from wherever they are, and following them while the run goes on.
//
// A reader who is at the end waits, at most as long as he said, for more. Waiting costs an entry in a list: one actor
// looks at the files of all who wait, a few times a second. At the origin the streams of a finished job are in the
// chunk store once its outputs are home; before that they are files at the host, read there or asked for with LogGet.
// `complete` is said only when the run was known to have ended before the last byte was read.
#pragma once

#include <functional>
#include <map>
#include <optional>

#include "hansa/types/api.hpp"
#include "src/site/staging/run_files/peer_requests.hpp"
#include "src/site/staging/seams.hpp"
#include "src/site/staging/store/manifest_book.hpp"

namespace hansa::staging {

struct LogQuery {
  RunKey run;
  LogStream stream = LogStream::out;
  std::uint64_t offset = 0;
  std::uint32_t bytes_max = 256u << 10;
  Duration wait{0};
  bool of_all_runs = false;  // the logs of the job's earlier runs come first
  bool is_over = false;      // the job has ended, and no host has a log of it that is still to come home
};
using LogAnswer = std::function<void(Result<LogPiece>)>;

struct LogOptions {
  SiteName self;
  Duration look_every = std::chrono::milliseconds(50);  // at the files of those who wait
  Duration wait_max = std::chrono::seconds(30);
  Duration answer_slack = std::chrono::seconds(10);  // beyond its wait, before a host counts as silent
  std::uint32_t bytes_max = 1u << 20;                // of one piece
};

// What it reads from. Outlives the reader.
struct LogSources {
  StagingDirectory& directory;
  RunFolders& folders;
  ChunkStore& chunks;
  ManifestBook& collected;  // at the host, by collected_holder(run)
  ManifestBook& outputs;    // at the origin, by file_name(job)
};

class LogReader {
 public:
  LogReader(LogOptions options, LogSources sources, BulkSender& sender, PeerRequests& peers, AdapterHost& adapters);

  // At the origin or the host, for somebody who may read it. `host` runs it; empty when it is nowhere yet.
  void read(const LogQuery& query, const SiteName& host, LogAnswer answer);

  // At the origin: a piece of a stream that only the host has. It does not wait for more.
  void read_at_host(const LogQuery& query, const SiteName& host, LogAnswer answer);

  // From peers. Only the origin of a run is answered about it.
  void on_get(const SiteName& from, const LogGet& get);

 private:
  struct Followers;

  // All in the adapter's actor.
  void read_job(Followers& followers, LogQuery query, const SiteName& host, LogAnswer answer);
  void read_here(Followers& followers, const LogQuery& query, LogAnswer answer);
  void read_elsewhere(const LogQuery& query, const SiteName& host, LogAnswer answer);
  void ask(const LogQuery& query, const SiteName& host, LogAnswer answer);
  void answer_get(Followers& followers, const SiteName& from, const LogGet& get);
  Result<std::optional<LogPiece>> look(const LogQuery& query);
  Result<std::optional<LogPiece>> try_read(const LogQuery& query);
  Result<std::optional<LogPiece>> read_file_stream(int file, const LogQuery& query, bool ended);
  Result<LogPiece> read_entry(const ManifestEntry& log, const LogQuery& query);
  Result<LogPiece> read_stored(const Manifest& manifest, const LogQuery& query);

  const LogOptions options_;
  const LogSources sources_;
  BulkSender& sender_;
  PeerRequests& peers_;
  Shares asking_{rule_of(SharedResource::followed_logs).limits};   // of runs at other sites
  Shares waiting_{rule_of(SharedResource::followed_logs).limits};  // of runs here
  std::map<SiteName, Shares> large_pieces_;                        // by host
  Adapter<Followers> adapter_;
};

}  // namespace hansa::staging
