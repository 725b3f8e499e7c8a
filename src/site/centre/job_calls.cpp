#include "src/site/centre/job_calls.hpp"

#include <algorithm>
#include <cctype>
#include <format>
#include <nlohmann/json.hpp>

#include "hansa/types/centres.hpp"
#include "protocol/centre/hidden_names.hpp"
#include "src/node/run/run_call.hpp"

namespace hansa::centre {
namespace {

using CallJson = nlohmann::json;

bool is_among(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::contains(words, word);
}

// The user chose these values, and a changed path would name another file.
bool is_users_own(std::string_view key) {
  return is_among(key, {"name", "path", "folder", "submitted_from", "command", "stdout_path", "stderr_path", "comment",
                        "source", "mount", "missed_files", "region", "region_behind"});
}

bool stays_at_home(std::string_view key) {
  return is_among(key, {"title", "contact", "endpoint", "endpoints", "store", "address", "account", "qos", "budget",
                        "mail_user", "mail-user", "copy_at", "not_heard", "through"});
}

// These routes answer with a job's files, or with lists of them.
bool asks_for_files(std::string_view request) {
  const auto line = request_line_of(request);
  const auto path = line.substr(0, line.find('?'));
  return std::ranges::any_of(std::array{"/logs", "/outputs", "/files", "/chunks", "/volumes", "/scripts"},
                             [&](const char* part) { return path.contains(part); });
}

std::string with_replaced(std::string_view text, std::string_view word, std::string_view by) {
  std::string made;
  for (auto at = text.find(word); !word.empty() && at != std::string_view::npos; at = text.find(word)) {
    made.append(text.substr(0, at)).append(by);
    text.remove_prefix(at + word.size());
  }
  return made.append(text);
}

std::string percent_encoded(std::string_view text) {
  std::string made;
  for (const unsigned char c : text)
    made += std::isalnum(c) != 0 ? std::string(1, static_cast<char>(c)) : std::format("%{:02X}", unsigned{c});
  return made;
}

struct HttpText {
  explicit HttpText(std::string_view text) {
    const auto end = std::min(text.find("\r\n\r\n"), text.size());
    head = text.substr(0, end);
    body = text.substr(std::min(end + 4, text.size()));
  }

  // The start and the size of a header's value; the size is 0 if there is no such header.
  std::pair<std::size_t, std::size_t> place_of(std::string_view name) const {
    const auto start = std::format("\r\n{}:", name);
    const auto found = std::ranges::search(head, start, {}, [](unsigned char c) { return std::tolower(c); });
    const auto at = static_cast<std::size_t>(found.end() - head.begin());
    return {at, std::min(head.find('\r', at), head.size()) - at};
  }

  bool is_json() const {
    const auto [at, size] = place_of("content-type");
    return std::string_view(head).substr(at, size).contains("json");
  }

  void set_body(std::string text) {
    body = std::move(text);
    if (const auto [at, size] = place_of("content-length"); size > 0)
      head.replace(at, size, ' ' + std::to_string(body.size()));
  }

  std::string text() const { return head + "\r\n\r\n" + body; }

  std::string head;
  std::string body;
};

}  // namespace

struct JobCalls::Answer {
  // Lists such as those of `hansa sites` keep only the rows of the origin and the centre.
  bool is_of_other_site(const CallJson& row) const {
    const auto site = row.find("site");
    if (site == row.end() || !site->is_string()) return false;
    return !is_among(site->get_ref<const std::string&>(),
                     {calls.route_.origin.site.value, calls.at_origin_, calls.centre_});
  }

  void translate(std::string_view key, CallJson& value, int depth = 0) const {
    constexpr int depth_max = 32;
    if (depth > depth_max || is_among(key, {"person", "organisation"})) value = nullptr;
    if (stays_at_home(key)) value.clear();
    if (value.is_object()) {
      for (const auto& [name, member] : value.items()) translate(name, member, depth + 1);
    } else if (value.is_array()) {
      auto& rows = value.get_ref<CallJson::array_t&>();
      std::erase_if(rows, [this](const CallJson& row) { return is_of_other_site(row); });
      for (auto& row : rows) translate(key, row, depth + 1);
    } else if (value.is_string() && !is_users_own(key)) {
      value = key == "user" ? calls.route_.host.user : calls.text_for_host(value.get_ref<const std::string&>());
    }
  }

  const JobCalls& calls;
};

std::string_view request_line_of(std::string_view request) {
  constexpr std::size_t line_max = 4'096;
  return request.substr(0, std::min(request.find('\r'), line_max));
}

JobCalls::JobCalls(const SiteName& centre, const PassageRoute& route, const PassageIndex::Names& names)
    : centre_(centre.value),
      route_(route),
      names_(names),
      at_origin_(site_in_job_name(route.origin.site, route.origin.run.job.store).value),
      at_host_(site_in_job_name(centre, route.host.run.job.store).value) {}

// An uploaded chunk stays as it is, since its hash must fit.
std::string JobCalls::request_for_origin(std::string_view request) const {
  HttpText http(request);
  http.head = with_replaced(http.head, at_host_, at_origin_);
  for (const auto& user : {route_.host.user, percent_encoded(route_.host.user)})
    http.head = with_replaced(http.head, user, percent_encoded(route_.origin.user));
  if (http.is_json()) http.set_body(with_replaced(http.body, at_host_, at_origin_));
  http.head += through_centre_header;
  return http.text();
}

std::string JobCalls::response_for_host(std::string_view request, std::string_view response) const {
  HttpText http(response);
  http.head = with_replaced(http.head, "/jobs/" + at_origin_ + '-', "/jobs/" + at_host_ + '-');
  if (!http.is_json() || http.body.empty() || (asks_for_files(request) && http.head.starts_with("HTTP/1.1 2")))
    return http.text();
  auto answer = CallJson::parse(http.body, nullptr, false);
  if (answer.is_discarded()) return failed_call("the origin's answer can't be read: try again later");
  Answer{*this}.translate("", answer);
  http.set_body(answer.dump(-1, ' ', false, CallJson::error_handler_t::replace));
  auto text = http.text();
  return text.size() <= call_bytes_max ? text
                                       : failed_call("the answer is too long to pass a centre: ask for fewer jobs");
}

// The origin's name and the names of its jobs stay usable in further calls. Other names become the region.
std::string JobCalls::text_for_host(std::string_view text) const {
  if (text == at_origin_) return at_host_;
  if (text == centre_ || text == route_.origin.site.value) return centre_;  // the latter is the centre before this one
  const HiddenNames hidden(names_, route_.origin.region);
  const auto is_digit_at = [&](std::size_t at) { return at < text.size() && text[at] >= '0' && text[at] <= '9'; };
  const auto job = at_origin_ + '-';
  std::string made;
  std::size_t done = 0;
  for (auto at = text.find(job); at != std::string_view::npos; at = text.find(job, at + job.size())) {
    const bool is_in_name =
        at > 0 && (std::isalnum(static_cast<unsigned char>(text[at - 1])) != 0 || text[at - 1] == '-');
    if (is_in_name || !is_digit_at(at + job.size())) continue;
    made += hidden.text(text.substr(done, at - done)) + at_host_ + '-';
    done = at + job.size();
  }
  return made + hidden.text(text.substr(done));
}

}  // namespace hansa::centre
