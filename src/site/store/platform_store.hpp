// The platform's records: one SQLite file in the state folder, in which each part of the platform has its tables.
//
// Any thread; transactions take turns, so keep them short. Foreign keys are enforced.
#pragma once

#include <concepts>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/result.hpp"
#include "hansa/types/time.hpp"

namespace hansa::sqlite {
class Database;
}

namespace hansa::platform {

inline constexpr const char* store_file_name = "platform.db";

// A value for a "?" placeholder of a statement.
struct SqlValue {
  template <std::convertible_to<std::string_view> Text>
  SqlValue(const Text& value) : text(value) {}
  template <std::integral Number>
  SqlValue(Number value) : number(static_cast<std::int64_t>(value)) {}
  SqlValue(WallTime value) : number(value.unix_ms) {}

  std::string_view text;
  std::optional<std::int64_t> number;
};
using SqlValues = std::initializer_list<SqlValue>;

// NULL reads as "" and 0.
struct Row {
  std::vector<std::string> columns;

  const std::string& text(std::size_t column) const { return columns.at(column); }
  std::int64_t integer(std::size_t column) const;
  WallTime time(std::size_t column) const { return {integer(column)}; }
};

// After a statement has failed, later ones do nothing and return no rows, and transact() returns that failure.
class Transaction {
 public:
  Transaction(const Transaction&) = delete;
  Transaction& operator=(const Transaction&) = delete;
  ~Transaction();

  std::vector<Row> rows(std::string_view sql, SqlValues values = {});
  // The first column of the first row, or 0.
  std::int64_t number(std::string_view sql, SqlValues values = {});
  std::int64_t run(std::string_view sql, SqlValues values = {});

 private:
  friend class PlatformStore;
  Transaction(sqlite::Database& database, std::optional<Error>& failure);
  void execute(const char* script);
  void check(int code);
  Status finish(bool commits);

  sqlite::Database& database_;
  std::optional<Error>& failure_;  // shared with the transactions around this one
  bool is_outermost_;
  bool is_committed_ = false;
};

class PlatformStore {
 public:
  // Makes the file if there is none. Only its owner may read it.
  static Result<std::unique_ptr<PlatformStore>> open(const std::string& path);
  ~PlatformStore();

  // Runs those of a part's SQL scripts that have not run yet. A new release may only append scripts to the list.
  Status migrate(std::string_view part, std::initializer_list<const char*> scripts);

  // `work` takes a Transaction& and returns a Result. On success its changes are on disk; an error rolls them back.
  // Transactions may nest.
  template <class Work>
  auto transact(Work work) -> decltype(work(std::declval<Transaction&>())) {
    const std::lock_guard lock(mutex_);
    Transaction transaction(*database_, failure_);
    auto result = work(transaction);
    if (auto finished = transaction.finish(result.ok()); !finished) return finished.error();
    keep_room();
    return result;
  }

  // Called after each transaction that has changed something. It must not wait. Set it before threads share the store.
  void on_change(std::function<void()> listener) { on_change_ = std::move(listener); }

  // The whole file at one moment, for a backup. A daemon may be writing to it.
  Result<std::string> snapshot();

 private:
  explicit PlatformStore(sqlite::Database database);
  // Preallocates disk space, so that an operator can still suspend an organisation when the disk is full.
  void keep_room();

  std::recursive_mutex mutex_;
  std::unique_ptr<sqlite::Database> database_;
  std::optional<Error> failure_;
  std::function<void()> on_change_ = [] {};
  int changes_ = -1;  // SQLite's count of changes at the last keep_room()
};

}  // namespace hansa::platform
