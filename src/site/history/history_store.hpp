// HistoryStore: the file capacity.db, which holds each series' figures summed per time step. No job depends on it.
//
// Every sample is added to a step of each resolution, so nothing is converted as it ages. A resolution keeps a fixed
// count of its newest steps, whatever their age, so a clock that jumps ahead deletes nothing. One thread at a time.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "src/site/history/period.hpp"
#include "src/site/history/sample.hpp"
#include "src/site/store/sqlite.hpp"

namespace hansa::history {

inline constexpr const char* file_name = "capacity.db";

// Figures multiplied by seconds. The key is the index of their series in HistoryStore::series().
using Sums = std::map<std::size_t, Figures>;

// How long a model was short within one time step, and the most units that were missing at once.
struct Shortage {
  double seconds = 0;
  double peak = 0;
};
using Shortages = std::map<std::size_t, Shortage>;  // by the same index

class HistoryStore {
 public:
  // Creates the file if it is missing. All methods report a damaged file as an error of the kind `corrupt`.
  static Result<HistoryStore> open(const std::string& path, std::int32_t utc_offset_minutes);
  static Result<HistoryStore> create_simulated(const std::string& path, std::int32_t utc_offset_minutes);

  // Adds a sample that covers `seconds` of time. It stays in memory until a save() succeeds.
  void add(std::int64_t at_s, std::int64_t seconds, const Sample& sample);
  Status save();
  // Calls `take` with each saved step of the period, the oldest first.
  Status read(const Period& period, const std::function<void(std::int64_t start_s, const Sums&)>& take);
  // Calls `take` with each saved shortage of the period. Release 0.5.0 saved none, but only Figures::shortage.
  Status read_shortages(const Period& period,
                        const std::function<void(std::int64_t start_s, const Series&, const Shortage&)>& take);
  // Returns a consistent copy of the file's bytes, even while a daemon writes to it.
  Result<std::string> snapshot();

  const std::vector<Series>& series() const { return series_; }
  bool is_simulated() const { return is_simulated_; }

 private:
  struct Step {
    Sums sums;
    Shortages shortages;

    void add(const Step& other);
  };

  HistoryStore(sqlite::Database database, std::string path, std::int32_t utc_offset_minutes)
      : database_(std::move(database)), path_(std::move(path)), utc_offset_minutes_(utc_offset_minutes) {}

  int load();
  std::size_t enter(const Series& series);
  std::size_t place_of(const Series& series, bool has_units);
  Step step_of(const Sample& sample, double seconds);
  int save_series();
  int save_steps(const Resolution& resolution);
  int save_shortages(const Resolution& resolution);
  int prune(const Resolution& resolution);
  Error failure(ReasonId what, int code) const;

  sqlite::Database database_;
  std::string path_;
  std::int32_t utc_offset_minutes_;
  bool is_simulated_ = false;
  std::vector<Series> series_;
  std::size_t series_saved_ = 0;
  std::map<Series, std::size_t> places_;
  std::map<std::string, std::size_t> series_of_site_;
  std::map<std::int64_t, std::map<std::int64_t, Step>> unsaved_;  // by the length and the start of their step
};

}  // namespace hansa::history
