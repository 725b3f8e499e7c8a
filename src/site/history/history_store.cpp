#include "src/site/history/history_store.hpp"

#include <sqlite3.h>
#include <sys/stat.h>

#include <algorithm>

#include "messages/history.hpp"
#include "messages/site_files.hpp"

namespace hansa::history {
namespace {

constexpr const char* schema = R"sql(
BEGIN;
CREATE TABLE series (id INTEGER PRIMARY KEY, site TEXT, region TEXT, model TEXT, currency TEXT);
CREATE TABLE steps (step_s INTEGER, start_s INTEGER, PRIMARY KEY (step_s, start_s)) WITHOUT ROWID;
CREATE TABLE sums (step_s INTEGER, start_s INTEGER, series INTEGER, seen REAL, tells_waiting REAL, units REAL,
                   known_units REAL, used REAL, unavailable REAL, waiting REAL, tflops REAL, used_tflops REAL,
                   list_price REAL, shortage REAL, PRIMARY KEY (step_s, start_s, series)) WITHOUT ROWID;
CREATE TRIGGER drop_sums AFTER DELETE ON steps
  BEGIN DELETE FROM sums WHERE step_s = old.step_s AND start_s = old.start_s; END;
CREATE TABLE marks (name TEXT PRIMARY KEY);
PRAGMA user_version = 1;
COMMIT;
)sql";

// A table of its own, so that release 0.5.0 can still use the file. The trigger prunes it under that release too.
constexpr const char* shortages_schema = R"sql(
CREATE TABLE IF NOT EXISTS shortages (step_s INTEGER, start_s INTEGER, series INTEGER, seconds REAL, peak REAL,
                                      PRIMARY KEY (step_s, start_s, series)) WITHOUT ROWID;
CREATE TRIGGER IF NOT EXISTS drop_shortages AFTER DELETE ON steps
  BEGIN DELETE FROM shortages WHERE step_s = old.step_s AND start_s = old.start_s; END;
)sql";

constexpr const char* add_to_shortages = R"sql(
INSERT INTO shortages VALUES (?1, ?2, ?3, ?4, ?5) ON CONFLICT DO UPDATE SET seconds = seconds + ?4, peak = max(peak, ?5)
)sql";

constexpr const char* add_to_sums = R"sql(
INSERT INTO sums VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14) ON CONFLICT DO UPDATE SET
  seen = seen + ?4, tells_waiting = tells_waiting + ?5, units = units + ?6, known_units = known_units + ?7,
  used = used + ?8, unavailable = unavailable + ?9, waiting = waiting + ?10, tflops = tflops + ?11,
  used_tflops = used_tflops + ?12, list_price = list_price + ?13, shortage = shortage + ?14
)sql";

}  // namespace

Result<HistoryStore> HistoryStore::open(const std::string& path, std::int32_t utc_offset_minutes) {
  auto database = sqlite::Database::open(path, sqlite::OpenAs::writer);
  if (!database) return database.error();
  ::chmod(path.c_str(), 0600);
  HistoryStore store(std::move(*database), path, utc_offset_minutes);
  if (const int code = store.load()) return store.failure(ReasonCode::site_file_not_opened, code);
  return store;
}

Result<HistoryStore> HistoryStore::create_simulated(const std::string& path, std::int32_t utc_offset_minutes) {
  if (std::filesystem::exists(path)) return refusal({ReasonCode::history_exists, {{"path", path}}});
  auto store = open(path, utc_offset_minutes);
  if (!store) return store;
  if (const int code = store->database_.execute("INSERT INTO marks VALUES ('simulated')"))
    return store->failure(ReasonCode::site_file_not_written, code);
  store->is_simulated_ = true;
  return store;
}

int HistoryStore::load() {
  if (const int code = database_.number("PRAGMA user_version") == 0 ? database_.execute(schema) : 0) return code;
  if (const int code = database_.execute(shortages_schema)) return code;
  sqlite::Statement rows;
  if (const int code = database_.prepare("SELECT site, region, model, currency FROM series ORDER BY id", rows))
    return code;
  is_simulated_ = database_.number("SELECT count(*) FROM marks WHERE name = 'simulated'") > 0;
  const auto text = [&](int column) { return std::string(rows.bytes(column)); };
  while (rows.next()) enter({text(0), text(1), text(2), text(3)});
  series_saved_ = series_.size();
  return rows.code();
}

std::size_t HistoryStore::enter(const Series& series) {
  series_.push_back(series);
  ++series_of_site_[series.site];
  return places_[series] = series_.size() - 1;
}

// Returns the series' index. Models without units get at most half of a site's series, as users can invent any number.
std::size_t HistoryStore::place_of(const Series& series, bool has_units) {
  const std::size_t series_max = series.is_of_other_region() || series.site == within_a_region ? 4'096 : 256;
  if (const auto known = places_.find(series); known != places_.end()) return known->second;
  if (series_of_site_[series.site] < (has_units ? series_max : series_max / 2)) return enter(series);
  const Series rest{.site = series.site, .model = std::string(series.model.empty() ? "" : other_model)};
  return places_.contains(rest) ? places_[rest] : enter(rest);
}

void HistoryStore::Step::add(const Step& other) {
  for (const auto& [place, figures] : other.sums) sums[place].add(figures);
  for (const auto& [place, more] : other.shortages) {
    auto& shortage = shortages[place];
    shortage = {shortage.seconds + more.seconds, std::max(shortage.peak, more.peak)};
  }
}

// A shortage of the federation takes the series that its Figures::shortage has got.
HistoryStore::Step HistoryStore::step_of(const Sample& sample, double seconds) {
  Step step;
  for (const auto& [series, figures] : sample) step.sums[place_of(series, figures.units > 0)].add(figures, seconds);
  for (const auto& [series, missing] : missing_units(sample)) {
    auto& shortage = step.shortages[place_of(series, missing.is_supplied && !series.site.empty())];
    shortage = {shortage.seconds + seconds, shortage.peak + missing.count};
  }
  return step;
}

void HistoryStore::add(std::int64_t at_s, std::int64_t seconds, const Sample& sample) {
  const auto added = step_of(sample, static_cast<double>(seconds));
  for (const auto& resolution : resolutions) {
    auto& steps = unsaved_[resolution.step_s];
    steps[step_start(at_s, resolution.step_s, utc_offset_minutes_)].add(added);
    if (std::ssize(steps) > resolution.steps_kept()) steps.erase(steps.begin());
  }
}

Status HistoryStore::save() {
  if (unsaved_.empty()) return success();
  int code = database_.execute("BEGIN IMMEDIATE");
  if (code == SQLITE_OK) code = save_series();
  for (const auto& resolution : resolutions) {
    if (code == SQLITE_OK) code = save_steps(resolution);
    if (code == SQLITE_OK) code = save_shortages(resolution);
    if (code == SQLITE_OK) code = prune(resolution);
  }
  if (code == SQLITE_OK) code = database_.execute("COMMIT");
  if (code != SQLITE_OK) {
    database_.roll_back();
    return failure(ReasonCode::site_file_not_written, code);
  }
  series_saved_ = series_.size();
  unsaved_.clear();
  return success();
}

int HistoryStore::save_series() {
  using sqlite::Text;
  sqlite::Statement insert;
  int code = database_.prepare("INSERT INTO series VALUES (?, ?, ?, ?, ?)", insert);
  for (auto id = series_saved_; id < series_.size() && code == SQLITE_OK; ++id) {
    const auto& each = series_[id];
    code = insert.run(std::uint64_t{id}, Text{each.site}, Text{each.region}, Text{each.model}, Text{each.currency});
  }
  return code;
}

int HistoryStore::save_steps(const Resolution& resolution) {
  sqlite::Statement add_step, add_sum;
  if (const int code = database_.prepare("INSERT OR IGNORE INTO steps VALUES (?, ?)", add_step)) return code;
  if (const int code = database_.prepare(add_to_sums, add_sum)) return code;
  for (const auto& step : unsaved_[resolution.step_s]) {
    if (const int code = add_step.run(resolution.step_s, step.first)) return code;
    for (const auto& sum : step.second.sums) {
      const auto write = [&](auto... figure) {
        return add_sum.run(resolution.step_s, step.first, std::uint64_t{sum.first}, (sum.second.*figure)...);
      };
      if (const int code = std::apply(write, all_figures)) return code;
    }
  }
  return SQLITE_OK;
}

int HistoryStore::save_shortages(const Resolution& resolution) {
  sqlite::Statement add_shortage;
  if (const int code = database_.prepare(add_to_shortages, add_shortage)) return code;
  for (const auto& [start_s, step] : unsaved_[resolution.step_s]) {
    for (const auto& [place, each] : step.shortages) {
      if (const int code = add_shortage.run(resolution.step_s, start_s, std::uint64_t{place}, each.seconds, each.peak))
        return code;
    }
  }
  return SQLITE_OK;
}

int HistoryStore::prune(const Resolution& resolution) {
  sqlite::Statement drop;
  const int code = database_.prepare(
      "DELETE FROM steps WHERE step_s = ?1 AND start_s <= "
      "(SELECT start_s FROM steps WHERE step_s = ?1 ORDER BY start_s DESC LIMIT 1 OFFSET ?2)",
      drop);
  return code != SQLITE_OK ? code : drop.run(resolution.step_s, resolution.steps_kept());
}

Status HistoryStore::read(const Period& period, const std::function<void(std::int64_t, const Sums&)>& take) {
  sqlite::Statement rows;
  const auto* sql = "SELECT * FROM sums WHERE step_s = ? AND start_s >= ? AND start_s < ? ORDER BY start_s";
  if (const int code = database_.prepare(sql, rows)) return failure(ReasonCode::site_file_not_read, code);
  Sums step;
  std::int64_t start_s = 0;
  for (rows.query(period.step_s, period.from_s, period.until_s); rows.next();) {
    if (rows.integer(1) != start_s && !step.empty()) take(start_s, std::exchange(step, {}));
    start_s = rows.integer(1);
    const auto place = static_cast<std::size_t>(rows.integer(2));
    if (place >= series_.size()) return failure(ReasonCode::site_file_not_read, SQLITE_CORRUPT);
    auto& figures = step[place];
    for (int column = 3; const auto figure : all_figures) figures.*figure = rows.real(column++);
  }
  if (rows.code() != SQLITE_OK) return failure(ReasonCode::site_file_not_read, rows.code());
  if (!step.empty()) take(start_s, step);
  return success();
}

Status HistoryStore::read_shortages(const Period& period,
                                    const std::function<void(std::int64_t, const Series&, const Shortage&)>& take) {
  sqlite::Statement rows;
  const auto* sql = "SELECT * FROM shortages WHERE step_s = ? AND start_s >= ? AND start_s < ?";
  if (const int code = database_.prepare(sql, rows)) return failure(ReasonCode::site_file_not_read, code);
  for (rows.query(period.step_s, period.from_s, period.until_s); rows.next();) {
    const auto place = static_cast<std::size_t>(rows.integer(2));
    if (place >= series_.size()) return failure(ReasonCode::site_file_not_read, SQLITE_CORRUPT);
    take(rows.integer(1), series_[place], {rows.real(3), rows.real(4)});
  }
  if (rows.code() != SQLITE_OK) return failure(ReasonCode::site_file_not_read, rows.code());
  return success();
}

Result<std::string> HistoryStore::snapshot() {
  auto bytes = database_.serialize();
  if (!bytes) return failure(ReasonCode::site_file_not_read, sqlite3_errcode(database_.handle()));
  return std::move(*bytes);
}

Error HistoryStore::failure(ReasonId what, int code) const {
  const Reason why{what, {{"path", path_}, {"error", sqlite3_errstr(code)}}};
  return sqlite::is_damage(code) ? corrupt(why) : internal_error(why);
}

}  // namespace hansa::history
