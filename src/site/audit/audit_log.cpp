#include "src/site/audit/audit_log.hpp"

#include <signal.h>

#include <algorithm>

#include "messages/health.hpp"
#include "src/base/os/thread_name.hpp"
#include "src/site/audit/audit_folder.hpp"
#include "src/site/audit/seal.hpp"

namespace hansa {

using audit::AuditFile;

namespace {

constexpr std::size_t unwritten_bytes_max = 8u << 20;
// So soon a moved file is noticed, and a failed write tried again, while no lines come.
constexpr auto look_every = std::chrono::seconds(1);

}  // namespace

Result<std::unique_ptr<AuditLog>> AuditLog::open(AuditOptions options) {
  audit::Link next;
  std::uint64_t torn_bytes = 0;
  auto file = AuditFile::open(options.folder, next, torn_bytes);
  if (!file) return file.error();
  auto log = std::unique_ptr<AuditLog>(new AuditLog(std::move(options), std::move(*file), next));
  const auto torn =
      torn_bytes == 0 ? "" : "; " + std::to_string(torn_bytes) + " bytes of an incomplete line were removed";
  log->note({.act = "open",
             .actor = "daemon",
             .subject = log->options_.site.value,
             .text = (next.number == 1 ? "the audit log begins" : "the audit log continues") + std::string(torn)});
  return log;
}

AuditLog::AuditLog(AuditOptions options, AuditFile file, audit::Link next)
    : options_(std::move(options)), file_(std::move(file)), next_(next), first_unwritten_(next.number), thread_([this] {
        name_this_thread("audit log");
        work();
      }) {}

AuditLog::~AuditLog() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_all();
  thread_.join();
}

void AuditLog::note(AuditNote note) {
  const std::lock_guard lock(mutex_);
  if (waiting_.size() >= options_.waiting_max) {
    ++lost_;
    return;
  }
  waiting_.push_back(std::move(note));
  if (waiting_.size() == 1) changed_.notify_all();
}

void AuditLog::note_all(std::vector<AuditNote> notes) {
  const std::lock_guard lock(mutex_);
  if (waiting_.size() >= options_.waiting_max) {
    lost_ += notes.size();
    return;
  }
  std::ranges::move(notes, std::back_inserter(waiting_));
  changed_.notify_all();
}

std::vector<SiteProblem> AuditLog::problems() {
  const std::lock_guard lock(mutex_);
  std::vector<SiteProblem> found;
  if (failure_) found.push_back(*failure_);
  if (missing_ && std::chrono::steady_clock::now() < missing_shown_until_) found.push_back(*missing_);
  return found;
}

void AuditLog::work() {
  sigset_t all;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, nullptr);
  auto minute_ends = std::chrono::steady_clock::now() + options_.seal_every;
  for (bool stopping = false; !stopping;) {
    std::unique_lock lock(mutex_);
    const bool has_room = unwritten_.size() < unwritten_bytes_max;
    const auto wake_at = std::min(minute_ends, std::chrono::steady_clock::now() + look_every);
    changed_.wait_until(lock, wake_at, [&] { return stopping_ || (has_room && !waiting_.empty()); });
    stopping = stopping_;
    auto notes = has_room ? std::exchange(waiting_, {}) : std::deque<AuditNote>{};
    const auto lost = has_room ? std::exchange(lost_, 0) : 0;
    lock.unlock();
    if (lost > 0) {
      notes.push_back({.act = "lost",
                       .actor = "daemon",
                       .subject = std::to_string(lost),
                       .allowed = false,
                       .text = "this many lines were lost, because the disk did not take them in time"});
    }
    const auto now = std::chrono::steady_clock::now();
    const bool minute_is_over = now >= minute_ends;
    if (minute_is_over) minute_ends = now + options_.seal_every;
    write(std::move(notes), minute_is_over || stopping);
  }
}

void AuditLog::write(std::deque<AuditNote> notes, bool minute_is_over) {
  if (!file_.is_in_place()) flush();  // first, so that the last seal covers the line about it
  for (const auto& note : notes) {
    if (note.repeats && repeats_.is_full()) {
      for (const auto& counted : repeats_.take()) add(counted.note, counted.count);
    }
    if (!note.repeats || repeats_.is_new(note)) add(note, 1);
  }
  if (minute_is_over) {
    for (const auto& counted : repeats_.take()) add(counted.note, counted.count);
    if (unsealed_ > 0) add_seal();
  }
  flush();
}

void AuditLog::add(const AuditNote& note, std::uint64_t count) {
  const bool is_full = file_.size() + unwritten_.size() >= options_.file_bytes_max;
  if (is_full && !failing_) begin_next_file();
  add_line(audit::write_note(next_, options_.clock(), note, count));
  if (++unsealed_ >= options_.lines_per_seal) add_seal();
}

void AuditLog::add_line(const std::string& line) {
  next_ = {.number = next_.number + 1, .before = audit::hash_of(line)};
  unwritten_ += line + '\n';
}

void AuditLog::add_seal() {
  const auto at = options_.clock();
  const audit::SealedPoint point{
      .site = options_.site, .number = next_.number, .before = next_.before, .at = format_utc(at)};
  add_line(audit::write_seal(next_, at, options_.site, audit::sign_seal(options_.secret, point)));
  unsealed_ = 0;
}

// What the disk does not take now is tried again later.
void AuditLog::flush() {
  auto status = file_.is_in_place() ? success() : leave_moved_file();
  if (status && !unwritten_.empty()) status = file_.append(unwritten_);
  if (status) {
    unwritten_.clear();
    first_unwritten_ = next_.number;
  }
  if (failing_ == status.ok()) set_failure(status);
}

void AuditLog::set_failure(const Status& status) {
  failing_ = !status;
  std::optional<SiteProblem> failure;
  if (failing_) {
    failure = SiteProblem{.what = {ReasonCode::audit_not_written, {{"why", reason_of(status.error())}}},
                          .since = options_.clock()};
  }
  {
    const std::lock_guard lock(mutex_);
    failure_ = std::move(failure);
  }
  if (failing_) options_.complain(status.error().text + "; new lines wait in memory");
}

Status AuditLog::leave_moved_file() {
  auto next = AuditFile::begin(options_.folder, first_unwritten_);
  if (!next) return next.error();
  const auto moved = std::exchange(file_, std::move(*next));
  if (moved.size() > 0) warn_of_missing(moved.path());
  const AuditNote note{.act = "moved",
                       .actor = "daemon",
                       .subject = moved.path(),
                       .text = "another program renamed, removed or truncated this file"};
  add_line(audit::write_note(next_, options_.clock(), note, 1));
  ++unsealed_;
  return success();
}

// Nothing is missing if the folder still holds the last written line, in a rotated file.
void AuditLog::warn_of_missing(const std::string& path) {
  const auto last = audit::read_line(audit::last_line(options_.folder));
  if (last && last->link.number + 1 == first_unwritten_) return;
  const Reason what{ReasonCode::audit_lines_missing, {{"path", path}, {"line", std::to_string(first_unwritten_ - 1)}}};
  {
    const std::lock_guard lock(mutex_);
    missing_ = SiteProblem{.what = what, .since = options_.clock(), .is_warning = true};
    missing_shown_until_ = std::chrono::steady_clock::now() + options_.warn_of_missing_for;
  }
  options_.complain(to_text(what));
}

// The full file ends with a seal, so that it stands by itself.
void AuditLog::begin_next_file() {
  if (unsealed_ > 0) add_seal();
  flush();
  if (failing_) return;
  auto next = AuditFile::begin(options_.folder, next_.number);
  if (next) {
    file_ = std::move(*next);
  } else {
    options_.complain(next.error().text);
  }
}

}  // namespace hansa
