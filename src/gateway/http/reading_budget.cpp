#include "src/gateway/http/reading_budget.hpp"

#include <algorithm>

#include "messages/gateway.hpp"

namespace hansa::gateway {
namespace {

constexpr std::size_t json_depth_max = 64;
constexpr std::size_t block_overhead_bytes = 32;  // what malloc adds to each block

// An upper bound on the memory that nlohmann::json needs to parse a text. The parser stops at the first syntax error.
class JsonCost {
 public:
  explicit JsonCost(std::string_view text) {
    for (std::size_t at = 0; at < text.size() && !is_too_deep(); ++at) {
      if (text[at] == '"') {
        at = add_string(text, at);
      } else {
        add_mark(text[at]);
      }
    }
  }

  bool is_too_deep() const { return open_.size() > json_depth_max; }
  // For its error messages the parser copies, several times, all that it read since the last string began.
  std::size_t bytes() const { return tree_bytes_ + 9 * std::max(token_bytes_, longest_token_bytes_); }

 private:
  static constexpr std::size_t item_bytes = 48;    // 16 bytes, times 3 for a vector that grows and is copied
  static constexpr std::size_t member_bytes = 64;  // of an object's member, without its name
  static constexpr std::size_t string_bytes = 48;
  static constexpr std::size_t object_bytes = 64;
  static constexpr std::size_t array_bytes = 32;

  std::size_t add_string(std::string_view text, std::size_t begin) {
    auto end = begin + 1;
    while (end < text.size() && text[end] != '"') end += text[end] == '\\' ? 2 : 1;
    longest_token_bytes_ = std::max(longest_token_bytes_, token_bytes_);
    token_bytes_ = end - begin;
    tree_bytes_ += string_bytes + (token_bytes_ > 16 ? token_bytes_ + block_overhead_bytes : 0);
    return end;
  }

  void add_mark(char mark) {
    token_bytes_ += static_cast<unsigned char>(mark) < ' ' ? sizeof "<U+000A>" : 1;
    if (mark == '{' || mark == '[') {
      open_ += mark;
      tree_bytes_ += mark == '{' ? object_bytes : array_bytes + item_bytes;
    } else if ((mark == '}' || mark == ']') && !open_.empty()) {
      open_.pop_back();
    } else if (mark == ':') {
      tree_bytes_ += member_bytes;
    } else if (mark == ',' && open_.ends_with('[')) {
      tree_bytes_ += item_bytes;
    }
  }

  std::string open_;  // the brackets that are open
  std::size_t tree_bytes_ = 0;
  std::size_t token_bytes_ = 0;
  std::size_t longest_token_bytes_ = 0;
};

template <class... Item>
std::size_t bytes_of_lists(const std::vector<Item>&... lists) {
  return ((lists.empty() ? 0 : lists.capacity() * sizeof(Item) + block_overhead_bytes) + ...);
}

std::size_t bytes_of_job(const Submission& job) {
  const auto& request = *job.request;
  auto bytes = sizeof job + sizeof request + job.payload->capacity() + 4 * block_overhead_bytes;
  if (!request.home.same_object({})) bytes += sizeof(JobHome) + block_overhead_bytes;
  if (const auto& kept = request.home->options; !kept.same_object({}))
    bytes += sizeof(HomeOptions) + block_overhead_bytes + bytes_of_lists(kept->repeated, kept->remarks);
  for (const auto& volume : request.volumes) bytes += bytes_of_lists(volume.samples);
  for (const auto& volume : request.system->volumes) bytes += sizeof volume + bytes_of_lists(volume.samples);
  for (const auto& choice : job.needs.features) bytes += bytes_of_lists(choice);
  return bytes + bytes_of_lists(job.array.tasks, job.needs.modules, job.needs.paths, job.needs.features,
                                request.dependencies, request.resources.models, request.resources.labels,
                                request.resources.pools, request.wishes.sites, request.wishes.excluded,
                                request.wishes.datasets, request.wishes.programs, job.needs.programs, request.volumes,
                                request.wishes.provisions, job.needs.provisions, job.needs.published_paths);
}

}  // namespace

ReadingBudget::ReadingBudget(std::size_t body_bytes, std::size_t base_bytes)
    : bytes_max_(16 * body_bytes + base_bytes / 16 * 13) {}

Status ReadingBudget::admit_json(std::string_view text) {
  const JsonCost cost(text);
  if (cost.is_too_deep()) return usage_error(ReasonCode::json_too_deep);
  json_bytes_ = cost.bytes();
  return check();
}

Status ReadingBudget::admit_toml(std::string_view text) {
  constexpr std::size_t node_bytes = 320;  // a table with its key
  for (const char c : text) kept_bytes_ += c == '.' || c == ',' || c == '=' || c == '[' ? node_bytes : 0;
  return check();
}

Status ReadingBudget::keep(const Submission& job) {
  kept_bytes_ += bytes_of_job(job);
  return check();
}

Status ReadingBudget::check() const {
  if (json_bytes_ + kept_bytes_ <= bytes_max_) return success();
  return usage_error({ReasonCode::request_too_complex, {{"most", bytes_max_ >> 20}}});
}

}  // namespace hansa::gateway
