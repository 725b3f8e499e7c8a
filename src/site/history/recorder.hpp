// Recorder: adds what this site knows of the federation to its history every ten seconds, and answers questions about
// that history. Any thread.
//
// The site works without its history. A file that can't be opened or written is retried; a damaged one is set aside.
#pragma once

#include <functional>
#include <mutex>
#include <optional>
#include <string>

#include "src/base/os/adapter.hpp"
#include "src/base/text/region_titles.hpp"
#include "src/site/history/history_store.hpp"
#include "src/site/history/question.hpp"
#include "src/site/history/spending.hpp"

namespace hansa::history {

struct RecorderOptions {
  std::string path;
  SiteName site;
  std::int32_t utc_offset_minutes = 0;
  RegionTitles region_titles;
  std::function<WallTime()> clock;
  std::function<void(std::function<void(ApiReply)>)> list_sites;
};

class Recorder {
 public:
  // The adapters stop before this or `charges` is destroyed.
  Recorder(RecorderOptions options, const ChargeReader& charges, AdapterHost& adapters);
  ~Recorder();
  Recorder(const Recorder&) = delete;
  Recorder& operator=(const Recorder&) = delete;

  // Starts the periodic sampling. Call it once the controller runs.
  void start();
  // Returns the report as JSON or CSV. Waits for the disk.
  Result<std::string> answer(const Question& question);
  // The metrics of the latest sample. Does not wait for the disk.
  std::string metrics(bool with_money) const;
  // Warns while a damaged history file lies set aside, so that the operator restores it before the good backups expire.
  std::optional<SiteProblem> damage() const;

 private:
  void ask_for_sample();
  void record(Sample sample);
  Status open_store();
  std::string damaged_path() const { return options_.path + ".damaged"; }
  void note(const Status& outcome);

  const RecorderOptions options_;
  std::mutex store_mutex_;  // guards the next five members
  std::optional<HistoryStore> store_;
  Spending spending_;
  std::int64_t sampled_s_ = 0;
  std::uint64_t samples_ = 0;
  std::string last_failure_;
  mutable std::mutex latest_mutex_;  // guards the next two members
  Sample latest_;
  SpentAt spent_;
  Adapter<> adapter_;
};

}  // namespace hansa::history
