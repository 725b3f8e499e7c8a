#include "src/gateway/event_file.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cstdio>
#include <fstream>
#include <nlohmann/json.hpp>
#include <tuple>

#include "hansa/types/utf8.hpp"
#include "src/api/json/json_common.hpp"
#include "src/base/os/fd.hpp"

namespace hansa::gateway {
namespace {

// The user, the account and `by_token` are saved too, because they decide who may see the event (is_user_of).
std::string saved_event_line(const NumberedEvent& saved) {
  constexpr std::size_t saved_text_bytes_max = 1'000;
  const auto& event = saved.event;
  return to_text(nlohmann::ordered_json::array({saved.life, saved.number, event.at.unix_ms, event.kind, event.job,
                                                event.site.value, cut_to_bytes(event.text, saved_text_bytes_max),
                                                event.user, event.home->account, event.home->by_token})) +
         "\n";
}

std::optional<NumberedEvent> read_saved_event(const std::string& line) {
  NumberedEvent saved;
  auto& event = saved.event;
  auto& home = event.home.edit();
  const auto read = [row = nlohmann::json::parse(line, nullptr, false)](auto&... fields) {
    std::size_t column = 0;
    (row.at(column++).get_to(fields), ...);
  };
  try {
    read(saved.life, saved.number, event.at.unix_ms, event.kind, event.job, event.site.value, event.text, event.user,
         home.account, home.by_token);
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
  if (saved.number > INT64_MAX) return std::nullopt;  // counting on from there could overflow
  return saved;
}

std::size_t restore_saved_events(const std::string& path, EventRing& ring) {
  std::ifstream file(path);
  std::size_t lines = 0;
  for (std::string line; std::getline(file, line);) {
    auto saved = read_saved_event(line);
    if (!saved) continue;
    ring.restore(std::move(*saved));
    ++lines;
  }
  return lines;
}

// Appends all or nothing. A line that a crash has torn is ended first, so that it does not spoil the next one.
bool append_event_lines(const std::string& path, const std::string& lines) {
  const Fd file(::open(path.c_str(), O_RDWR | O_APPEND | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (!file.valid()) return false;
  const auto size = ::lseek(file.get(), 0, SEEK_END);
  char last = 0;
  const bool is_torn = size > 0 && ::pread(file.get(), &last, 1, size - 1) == 1 && last != '\n';
  if (write_all(file.get(), is_torn ? "\n" + lines : lines)) return true;
  std::ignore = ::ftruncate(file.get(), size);
  return false;
}

}  // namespace

EventFile::EventFile(std::string path, EventRing& ring, AdapterHost& host)
    : path_(std::move(path)),
      ring_(ring),
      adapter_(host, timer_adapter("events", std::chrono::milliseconds(200), [this] { return save(), false; })) {
  restore_saved_events(path_ + ".old", ring);
  lines_ = restore_saved_events(path_, ring);
  saved_ = ring.end().number;
}

EventFile::~EventFile() {
  save();
}

void EventFile::save_soon() {
  if (!is_due_.exchange(true)) adapter_.tell([](AdapterState&) {});  // wakes the adapter, whose tick saves
}

// If the write fails, as on a full disk, the events are still in the ring and are tried again with the next event.
void EventFile::save() {
  is_due_ = false;
  const auto events = ring_.since(saved_);
  if (events.empty()) return;
  if (lines_ >= ring_.capacity()) {
    if (std::rename(path_.c_str(), (path_ + ".old").c_str()) != 0 && errno != ENOENT) return;
    lines_ = 0;
  }
  std::string lines;
  for (const auto& event : events) lines += saved_event_line(event);
  if (!append_event_lines(path_, lines)) return;
  lines_ += events.size();
  saved_ = events.back().number;
}

}  // namespace hansa::gateway
