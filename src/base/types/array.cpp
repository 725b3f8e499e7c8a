#include <algorithm>
#include <charconv>

#include "hansa/types/job.hpp"
#include "hansa/types/utf8.hpp"
#include "messages/values.hpp"
#include "src/base/types/array_text.hpp"

namespace hansa {
namespace {

constexpr std::int32_t task_index_max = 4'000'000;

Error bad_array(std::string_view text, const Reason& why) {
  return usage_error({ReasonCode::array_invalid, {{"text", cut_to_bytes(text, 80)}, {"why", why}}});
}

bool parse_index(std::string_view text, std::int32_t& number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc{} && end == text.data() + text.size() && !text.empty() && number >= 0 &&
         number <= task_index_max;
}

// What stands before `mark`; `text` keeps what stands behind it.
std::string_view cut(std::string_view& text, char mark) {
  const auto at = text.find(mark);
  const auto head = text.substr(0, at);
  text = at == std::string_view::npos ? std::string_view{} : text.substr(at + 1);
  return head;
}

struct TaskRanges {
  struct Range {
    std::int32_t first, last, step;
  };
  std::vector<Range> ranges;
  std::size_t count = 0;  // a task that is named twice counts twice
  std::uint32_t parallel_max = 0;
};

// "7", "7-9" or "1-9:2". False when it is none of them, or too many.
bool add_range(std::string_view item, TaskRanges& array) {
  std::int32_t first = 0;
  std::int32_t step = 1;
  const bool ranged = item.find('-') != std::string_view::npos;
  if (!parse_index(cut(item, '-'), first)) return false;
  std::int32_t last = first;
  if (ranged) {
    const bool stepped = item.find(':') != std::string_view::npos;
    if (!parse_index(cut(item, ':'), last) || last < first) return false;
    if (stepped && (!parse_index(item, step) || step == 0)) return false;
  }
  array.ranges.push_back({first, last, step});
  array.count += static_cast<std::size_t>((last - first) / step) + 1;
  return array.count <= array_tasks_max + 1;
}

Result<TaskRanges> read_task_ranges(std::string_view text) {
  TaskRanges array;
  auto rest = text;
  auto ranges = cut(rest, '%');
  if (text.find('%') != std::string_view::npos) {
    std::int32_t at_once = 0;
    if (!parse_index(rest, at_once) || at_once == 0) return bad_array(text, ReasonCode::array_limit_invalid);
    array.parallel_max = static_cast<std::uint32_t>(at_once);
  }
  if (ranges.empty() || ranges.back() == ',') return bad_array(text, ReasonCode::array_index_missing);
  while (!ranges.empty()) {
    const auto item = cut(ranges, ',');
    if (!add_range(item, array)) {
      return bad_array(text, {ReasonCode::array_range_invalid, {{"text", cut_to_bytes(item, 40)}}});
    }
  }
  if (array.count > array_tasks_max) return bad_array(text, ReasonCode::array_too_large);
  return array;
}

}  // namespace

Status check_array_text(std::string_view text) {
  const auto read = read_task_ranges(text);
  return read ? success() : Status(read.error());
}

Result<ArraySpec> parse_array(std::string_view text) {
  const auto read = read_task_ranges(text);
  if (!read) return read.error();
  ArraySpec array{.tasks = {}, .parallel_max = read->parallel_max};
  auto& tasks = array.tasks;
  tasks.reserve(read->count);
  for (const auto& range : read->ranges) {
    for (auto task = range.first; task <= range.last; task += range.step) tasks.push_back(task);
  }
  if (read->ranges.size() == 1) return array;
  std::sort(tasks.begin(), tasks.end());
  tasks.erase(std::unique(tasks.begin(), tasks.end()), tasks.end());
  return array;
}

std::string format_array(const ArraySpec& array) {
  const auto& tasks = array.tasks;
  std::string text;
  for (std::size_t first = 0; first < tasks.size();) {
    std::size_t last = first;
    while (last + 1 < tasks.size() && tasks[last + 1] == tasks[last] + 1) ++last;
    text += (text.empty() ? "" : ",") + std::to_string(tasks[first]);
    if (last > first) text += "-" + std::to_string(tasks[last]);
    first = last + 1;
  }
  if (array.parallel_max > 0 && !text.empty()) text += "%" + std::to_string(array.parallel_max);
  return text;
}

}  // namespace hansa
