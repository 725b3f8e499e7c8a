#include "src/clients/command/jobs/log_tail.hpp"

#include <algorithm>

namespace hansa::client {
namespace {

constexpr std::uint64_t tail_window_min = 16u << 10;
constexpr std::uint64_t tail_window_max = 256u << 10;  // the most that a daemon sends at once

// A log that grows may have passed the place that was taken for its end, and that place may lie within a line.
Result<std::uint64_t> find_end_of_line(const ReadLogAt& read, std::uint64_t end) {
  if (end == 0) return end;
  const auto bytes = read(end - 1, tail_window_min);
  if (!bytes) return bytes.error();
  return bytes->empty() ? end : end + std::min(bytes->find('\n'), bytes->size() - 1);
}

// Returns a size that the log had during this search. A log that grows faster than it is read can't prolong the search.
Result<std::uint64_t> find_log_end(const ReadLogAt& read) {
  constexpr std::uint64_t growth = 16;
  std::uint64_t least = 0, most = UINT64_MAX;
  while (least < most) {
    const bool is_near = most - least <= tail_window_min;
    const auto step = std::min((most - least) / 2, std::max(tail_window_min, least * growth));
    const auto offset = is_near ? least : least + step;
    const auto bytes = read(offset, is_near ? most - least : 1);
    if (!bytes) return bytes.error();
    (bytes->empty() ? most : least) = offset + bytes->size();
  }
  return find_end_of_line(read, least);
}

// Returns fewer bytes only if the log no longer has them.
Result<std::string> read_log_part(const ReadLogAt& read, LogPart part) {
  std::string bytes;
  const auto size = part.end - part.begin;
  while (bytes.size() < size) {
    const auto more = read(part.begin + bytes.size(), size - bytes.size());
    if (!more) return more;
    if (more->empty()) break;
    bytes.append(*more, 0, size - bytes.size());
  }
  return bytes;
}

// Returns where the last `count` lines before `end` begin. The last byte is skipped: if it is a newline, no line
// follows it.
Result<std::uint64_t> find_first_of_lines(const ReadLogAt& read, std::uint64_t end, std::uint64_t count) {
  if (count == 0 || end == 0) return end;
  auto window = tail_window_min;
  for (auto at = end - 1; at > 0; window = std::min(2 * window, tail_window_max)) {
    const auto from = at - std::min(at, window);
    const auto bytes = read_log_part(read, {from, at});
    if (!bytes) return bytes.error();
    for (auto size = bytes->size(); size > 0; --size) {
      if ((*bytes)[size - 1] == '\n' && --count == 0) return from + size;
    }
    at = from;
  }
  return std::uint64_t{0};
}

}  // namespace

Result<LogPart> find_last_lines(const ReadLogAt& read, std::uint64_t count) {
  const auto end = find_log_end(read);
  const auto begin = end ? find_first_of_lines(read, *end, count) : end;
  if (!begin) return begin.error();
  return LogPart{*begin, *end};
}

}  // namespace hansa::client
