#include "src/site/history/recorder.hpp"

#include <sys/stat.h>

#include <cstdio>

#include "messages/history.hpp"
#include "src/base/log/log.hpp"
#include "src/site/history/metrics.hpp"
#include "src/site/history/report_text.hpp"

namespace hansa::history {
namespace {

constexpr std::chrono::seconds sample_every{10};
constexpr std::uint64_t samples_per_save = 6;

}  // namespace

Recorder::Recorder(RecorderOptions options, const ChargeReader& charges, AdapterHost& adapters)
    : options_(std::move(options)),
      spending_(charges, options_.site, options_.utc_offset_minutes, adapters.stopping()),
      adapter_(adapters, timer_adapter("capacity history", sample_every, [this] { return ask_for_sample(), true; })) {}

Recorder::~Recorder() {
  if (store_) note(store_->save());
}

// The empty call starts the adapter's timer, which does not run before the adapter's first call.
void Recorder::start() {
  adapter_.tell([](AdapterState&) {});
}

void Recorder::ask_for_sample() {
  options_.list_sites([this](ApiReply reply) {
    auto* list = reply ? std::get_if<SiteList>(&*reply) : nullptr;
    if (list != nullptr) adapter_.tell([this, sites = std::move(*list)](AdapterState&) { record(sample_of(sites)); });
  });
}

// A sample covers the time since the previous one. After a stall or a change of the clock, it covers one interval.
void Recorder::record(Sample sample) {
  const std::lock_guard lock(store_mutex_);
  const auto now_s = options_.clock().unix_ms / 1'000;
  auto seconds = now_s - std::exchange(sampled_s_, now_s);
  if (seconds < 0 || seconds > 3 * sample_every.count()) seconds = sample_every.count();
  if (open_store() && !store_->is_simulated()) store_->add(now_s, seconds, sample);
  std::optional<SpentAt> spent;
  if (store_ && samples_++ % samples_per_save == 0) {
    spent = by_region(spending_.in_all(), store_->series());
    note(store_->save());
  }
  const std::lock_guard latest_lock(latest_mutex_);
  latest_ = std::move(sample);
  if (spent) spent_ = std::move(*spent);
}

Status Recorder::open_store() {
  if (store_) return success();
  auto opened = HistoryStore::open(options_.path, options_.utc_offset_minutes);
  if (!opened) {
    note(opened.error());
    return opened.error();
  }
  store_.emplace(std::move(*opened));
  return success();
}

void Recorder::note(const Status& outcome) {
  if (outcome) return last_failure_.clear();
  auto text = outcome.error().text;
  if (outcome.error().kind == ErrorKind::corrupt) {
    store_.reset();
    const auto aside = damaged_path();
    if (std::rename(options_.path.c_str(), aside.c_str()) == 0)
      text += "; it is kept as " + aside + ", and a new history begins";
  }
  if (std::exchange(last_failure_, text) != text)
    log_event(LogSeverity::warn, "capacity_history_failed", {{"text", text}});
}

Result<std::string> Recorder::answer(const Question& question) {
  const auto now = options_.clock();
  const auto period = read_period(question.since, question.until, now, options_.utc_offset_minutes);
  if (!period) return period.error();
  std::unique_lock lock(store_mutex_);
  if (store_) note(store_->save());
  if (auto opened = open_store(); !opened) return opened.error();
  auto report = make_compared_report(*store_, *period, now, question, std::bind_front(&Spending::in, &spending_));
  lock.unlock();
  if (!report) return report.error();
  report->region_titles = options_.region_titles;
  return question.wants_csv ? report_csv(*report) : report_json(*report);
}

std::optional<SiteProblem> Recorder::damage() const {
  struct stat file {};
  if (::stat(damaged_path().c_str(), &file) != 0) return std::nullopt;
  return SiteProblem{.what = {ReasonCode::history_damaged, {{"path", damaged_path()}}},
                     .since = {file.st_ctime * 1'000},
                     .is_warning = true};
}

std::string Recorder::metrics(bool with_money) const {
  const std::lock_guard lock(latest_mutex_);
  return capacity_metrics(latest_) + (with_money ? money_metrics(latest_, spent_) : "");
}

}  // namespace hansa::history
