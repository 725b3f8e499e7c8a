#include "src/api/json/job_lines.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>

#include "src/api/json/json_common.hpp"
#include "src/api/json/json_views.hpp"
#include "src/base/text/split.hpp"

namespace hansa::gateway {
namespace {

using Json = nlohmann::ordered_json;

std::vector<std::string> members_named(std::string_view field, const std::set<std::string, std::less<>>& names) {
  std::vector<std::string> members;
  const auto prefix = std::string(field) + ".";
  for (const auto& name : names) {
    if (name.starts_with(prefix)) members.emplace_back(name.substr(prefix.size()));
  }
  return members;
}

void add_unless_empty(std::string_view name, Json value, Json& object) {
  if (value.is_string() ? value.get_ref<const std::string&>().empty() : value.empty() && !value.is_object()) return;
  object.get_ref<Json::object_t&>().emplace_back(name, std::move(value));
}

// A plain field of the request is made by itself, which is many times faster than making the whole request.
Json members_of(const JsonField<JobView>& field, const std::vector<std::string>& members, const JobView& job) {
  const auto plain = field.name == "request" ? plain_request_fields() : plain_request_fields().first(0);
  std::optional<Json> whole;
  auto part = object_with_room(members.size());
  for (const auto& name : members) {
    if (const auto found = std::ranges::find(plain, name, &JsonField<JobRequest>::name); found != plain.end()) {
      add_unless_empty(name, found->of(*job.request), part);
      continue;
    }
    if (!whole) whole = field.of(job);
    if (const auto found = whole->find(name); found != whole->end()) add_unless_empty(name, std::move(*found), part);
  }
  return part.empty() ? Json() : std::move(part);
}

}  // namespace

JobLines::JobLines(std::string_view names) : wants_all_(names == "all") {
  const auto listed = split(names, ',');
  const std::set<std::string, std::less<>> named(listed.begin(), listed.end());
  for (const auto& field : job_view_fields()) {
    if (named.contains(field.name)) {
      wanted_.push_back({&field, {}});
    } else if (auto members = members_named(field.name, named); !members.empty()) {
      wanted_.push_back({&field, std::move(members)});
    }
  }
}

Json JobLines::line_of(const JobView& job) const {
  auto line = object_with_room(wanted_.size());
  for (const auto& [field, members] : wanted_)
    add_unless_empty(field->name, members.empty() ? field->of(job) : members_of(*field, members, job), line);
  return line;
}

std::string JobLines::text_of(const std::vector<JobView>& jobs) const {
  std::string text;
  for (const auto& job : jobs) text.append(to_text(wants_all_ ? job_json(job) : line_of(job))).push_back('\n');
  return text;
}

}  // namespace hansa::gateway
