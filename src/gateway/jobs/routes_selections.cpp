// The routes that take many jobs: a list, a cancellation of a selection, and an action on named jobs.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "hansa/types/utf8.hpp"
#include "messages/platform.hpp"
#include "messages/requests.hpp"
#include "src/api/json/job_lines.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_fields.hpp"
#include "src/api/json/json_job.hpp"
#include "src/api/json/json_views.hpp"
#include "src/api/json/selector_query.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"

namespace hansa::gateway {
namespace {

constexpr std::uint32_t list_limit_max = 10'000;
constexpr std::size_t jobs_per_act_max = 500;

// "1042" goes on with the next number, "1042_7" within an array, "1042_" with the array's first task.
bool read_after(const HttpRequest& request, ListJobs& call) {
  const auto text = request.parameter("after").value_or("0");
  const auto mark = text.find('_');
  if (!read_whole(text.substr(0, mark), call.after)) return false;
  if (mark == std::string::npos) return true;
  auto& task = call.after_task.emplace(JobId::no_task);
  return mark + 1 == text.size() || (read_whole(text.substr(mark + 1), task) && task >= 0);
}

Complaint read_paging(const HttpRequest& request, ListJobs& call) {
  if (!read_number(request, "limit", call.limit) || call.limit == 0 || call.limit > list_limit_max)
    return in_field("limit", must_be_count(1, list_limit_max));
  if (!read_after(request, call)) return in_field("after", ReasonCode::must_be_job_or_task);
  if (!read_number(request, "offset", call.offset)) return in_field("offset", ReasonCode::must_be_job_count);
  constexpr std::string_view orders[] = {"number", "newest", "oldest", "attention"};
  const auto* order = std::ranges::find(orders, request.parameter("order").value_or("number"));
  if (order == std::end(orders))
    return in_field("order", {ReasonCode::must_be_one_of, {{"words", "number, newest, oldest, attention"}}});
  call.order = static_cast<JobOrder>(order - orders);
  return {};
}

// A misspelt criterion, or one of a later release, would otherwise select too many jobs.
Complaint check_known(const HttpRequest& request, std::initializer_list<std::string_view> others) {
  for (const auto& [name, value] : request.query) {
    if (!is_selector_parameter(name) && std::ranges::count(others, name) == 0)
      return {ReasonCode::unknown_field, {{"field", cut_to_bytes(name, 60)}}};
  }
  return {};
}

HttpResponse show_lines(const JobLines& lines, bool counts, const JobList& list) {
  return {.content_type = "application/x-ndjson",
          .headers = counts ? "X-Total-Count: " + std::to_string(list.total) + "\r\n" : "",
          .body = lines.text_of(list.jobs)};
}

struct ActForm {
  std::optional<JobAct> act;
  std::optional<std::vector<std::string>> jobs;
  std::string reason;
};

Complaint read_act(const json& value, ActForm& form) {
  for (const auto each : {JobAct::cancel, JobAct::hold, JobAct::release}) {
    if (value == std::string(to_word(each))) form.act = each;
  }
  return form.act ? Complaint() : Complaint(ReasonCode::must_be_one_of, {{"words", "cancel, hold, release"}});
}

const FormField<ActForm> jobs_field{"jobs", [](const json& v, ActForm& f) { return read_texts(v, f.jobs.emplace()); }};
const FormField<ActForm> reason_field{"reason",
                                      [](const json& v, ActForm& f) { return read_operators_reason(v, f.reason); }};
const FormField<ActForm> act_fields[] = {{"act", read_act}, jobs_field, reason_field};
const FormField<ActForm> cancel_fields[] = {jobs_field, reason_field};

template <std::size_t Size>
Complaint read_act_form(const std::string& body, ActForm& form, const FormField<ActForm> (&fields)[Size]) {
  const auto value = json::parse(body, nullptr, false);
  return value.is_discarded() ? Complaint(ReasonCode::not_json) : read_form(value, form, fields);
}

// ActsAnswer: the answer to an action on many jobs. It names each job as the request did.
class ActsAnswer {
 public:
  // Returns the names that can be read. The others are failures.
  std::vector<JobName> read_names(const std::vector<std::string>& words, const SiteName& site) {
    std::vector<JobName> names;
    for (const auto& word : words) {
      const auto name = read_job_name(word, site);
      if (!name) unreadable_.emplace_back(word, name.error());
      if (name) words_.emplace(names.emplace_back(*name), word);
    }
    return names;
  }

  HttpResponse show(const ActsDone& acts) {
    for (const auto& [job, result] : acts.lines) {
      const auto written = words_.find(job);
      const auto word = written != words_.end() ? written->second : job_word(job);
      if (!result) add_failure(word, result.error());
      if (result) answer_["done"].push_back(word);
      if (result) add_still_waits(*result, answer_);
    }
    for (const auto& [word, error] : unreadable_) add_failure(word, error);
    return {.body = to_text(answer_)};
  }

 private:
  void add_failure(const std::string& job, const Error& error) {
    const auto why = reason_of(error);
    answer_["failed"].push_back({{"job", job},
                                 {"detail", error.text},
                                 {"kind", kind_word(error.kind)},
                                 {"code", to_word(why.code)},
                                 {"values", reason_values_json(why)}});
  }

  std::map<JobName, std::string> words_;
  std::vector<std::pair<std::string, Error>> unreadable_;
  nlohmann::ordered_json answer_{{"done", json::array()}, {"failed", json::array()}};
};

void act_on_selection(const RouteContext& context, const Caller& caller, const ActForm& form, JobSelector selector,
                      Respond respond) {
  const auto answer = std::make_shared<ActsAnswer>();
  if (form.jobs) selector.jobs = answer->read_names(*form.jobs, context.site);
  if (form.jobs && selector.jobs.empty()) return respond(answer->show({}));
  context.handler.call(
      caller, ActOnJobs{.act = *form.act, .selector = std::move(selector), .reason = form.reason},
      answering<ActsDone>(std::move(respond), [answer](const ActsDone& acts) { return answer->show(acts); }));
}

// An empty value, as of a script's unset variable, must not widen a cancellation.
Complaint read_cancelled(const HttpRequest& request, JobSelector& selector) {
  for (const auto& [name, value] : request.query) {
    const bool is_for_lists = name == "history" || name == "arrays" || name == "number" || name == "job";
    if (is_for_lists) return {ReasonCode::unknown_field, {{"field", name}}};
    if (value.find_first_not_of(',') == std::string::npos) return in_field(name, ReasonCode::must_be_given);
  }
  if (auto wrong = check_known(request, {}); !wrong.empty()) return wrong;
  selector.source = JobSource::own;
  return read_selector(request.query, selector);
}

Complaint check_narrow(const JobSelector& selector, const ActForm& form) {
  if (form.jobs && form.jobs->size() > named_jobs_max)
    return in_field("jobs", {ReasonCode::must_have_fewer, {{"most", named_jobs_max}}});
  const bool selects_all = selector == JobSelector{.source = JobSource::own, .as_submitted = selector.as_submitted};
  return (form.jobs ? form.jobs->empty() : selects_all) ? in_field("jobs", ReasonCode::must_list_jobs) : Complaint();
}

}  // namespace

void list_jobs(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  ListJobs call;
  const auto fields = request.parameter("fields");
  auto wrong = read_paging(request, call);
  if (wrong.empty()) wrong = read_selector(request.query, call.selector);
  if (wrong.empty() && fields) wrong = check_known(request, {"fields", "limit", "after", "offset", "order"});
  if (!wrong.empty()) return respond(problem(400, "usage", wrong));
  call.counts = !fields || call.order != JobOrder::number;
  const auto render = [lines = fields ? std::optional(JobLines(*fields)) : std::nullopt,
                       counts = call.counts](const JobList& list) {
    return lines ? show_lines(*lines, counts, list) : HttpResponse{.body = to_text(job_list_json(list))};
  };
  context.handler.call(request.caller, std::move(call), answering<JobList>(std::move(respond), render));
}

void cancel_jobs(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  ActForm form{.act = JobAct::cancel};
  if (auto wrong = read_act_form(request.body.empty() ? "{}" : request.body, form, cancel_fields); !wrong.empty())
    return respond(problem(wrong_body(std::move(wrong))));
  JobSelector selector;
  auto wrong = read_cancelled(request, selector);
  if (wrong.empty()) wrong = check_narrow(selector, form);
  if (!wrong.empty()) return respond(problem(400, "usage", wrong));
  act_on_selection(context, request.caller, form, std::move(selector), std::move(respond));
}

void act_on_jobs(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  ActForm form{.jobs = std::vector<std::string>()};
  if (auto wrong = read_act_form(request.body, form, act_fields); !wrong.empty())
    return respond(problem(wrong_body(std::move(wrong))));
  if (!form.act) return respond(bad_parameter("act", ReasonCode::must_be_given));
  if (request.caller.is_suspended && form.act != JobAct::cancel && form.act != JobAct::hold)
    return respond(problem(403, "refused", ReasonCode::organisation_suspended));
  if (form.jobs->size() > jobs_per_act_max)
    return respond(bad_parameter("jobs", {ReasonCode::must_have_fewer, {{"most", jobs_per_act_max}}}));
  act_on_selection(context, request.caller, form, {}, std::move(respond));
}

}  // namespace hansa::gateway
