#include "src/site/store/payload_readers.hpp"

#include <sqlite3.h>

#include <utility>

namespace hansa {

namespace {

// Payloads are read once or twice in a job's life: a large cache would only be memory.
constexpr const char* reader_settings = "PRAGMA cache_size = -256; PRAGMA query_only = 1; PRAGMA cell_size_check = 1";

}  // namespace

std::optional<std::string> PayloadReaders::job_payload(const JobId& job) {
  return read("SELECT payload FROM job_payloads WHERE store = ? AND number = ? AND task = ?", job);
}
std::optional<std::string> PayloadReaders::run_payload(const RunKey& run) {
  return read("SELECT payload FROM run_payloads WHERE store = ? AND number = ? AND task = ? AND epoch = ?", run);
}
std::optional<std::string> PayloadReaders::note(const JobId& job) {
  return read("SELECT text FROM notes WHERE store = ? AND number = ? AND task = ?", job);
}

template <class Key>
std::optional<std::string> PayloadReaders::read(const std::string& sql, const Key& key) {
  std::optional<std::string> found;
  select(sql, [&](sqlite::Statement& rows) {
    for (rows.query(key); rows.next();) found.emplace(rows.bytes(0));
    return true;
  });
  return found;
}

void PayloadReaders::select(const std::string& sql, const std::function<bool(sqlite::Statement&)>& read_rows) {
  auto reader = borrow();
  if (!reader) return;
  const auto [kept, fresh] = reader->statements.try_emplace(sql);
  auto& rows = kept->second;
  if (const int code = fresh ? reader->database.prepare(sql, rows) : SQLITE_OK)
    return fail(code, reader->database.message());
  if (!read_rows(rows)) return fail(SQLITE_CORRUPT, "a record is not readable");
  if (rows.code() != SQLITE_OK) return fail(rows.code(), reader->database.message());
  give_back(std::move(reader));
}

std::unique_ptr<PayloadReaders::Reader> PayloadReaders::borrow() {
  {
    const std::lock_guard lock(mutex_);
    if (!idle_.empty()) {
      auto reader = std::move(idle_.back());
      idle_.pop_back();
      return reader;
    }
  }
  return open();
}

std::unique_ptr<PayloadReaders::Reader> PayloadReaders::open() {
  auto database = sqlite::Database::open(file_, sqlite::OpenAs::reader);
  if (!database) {
    fail(SQLITE_CANTOPEN, database.error().text);
    return nullptr;
  }
  auto reader = std::make_unique<Reader>(Reader{.database = std::move(*database)});
  auto& opened = reader->database;
  const int code = opened.execute(reader_settings);
  if (code == SQLITE_OK) return reader;
  fail(code, opened.message());
  return nullptr;
}

void PayloadReaders::give_back(std::unique_ptr<Reader> reader) {
  const std::lock_guard lock(mutex_);
  idle_.push_back(std::move(reader));
}

void PayloadReaders::fail(int code, const std::string& why) {
  const auto text = "cannot read the journal " + file_.string() + ": " + why;
  const std::lock_guard lock(mutex_);
  if (failure_) return;
  failure_ = sqlite::is_damage(code) ? corrupt(text + "; restore a copy of the state folder") : internal_error(text);
}

std::optional<Error> PayloadReaders::failure() const {
  const std::lock_guard lock(mutex_);
  return failure_;
}

}  // namespace hansa
