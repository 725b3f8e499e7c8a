#include <nlohmann/json.hpp>

#include "hansa/types/utf8.hpp"
#include "messages/platform.hpp"
#include "messages/requests.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_fields.hpp"
#include "src/api/json/json_job.hpp"
#include "src/api/json/json_views.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"

namespace hansa::gateway {
namespace {

constexpr std::uint32_t list_limit_max = 10'000;

HttpResponse show_job(const JobView& job) {
  return {.body = to_text(job_json(job))};
}

void split_words(std::string_view text, std::vector<std::string>& into) {
  while (!text.empty()) {
    const auto comma = text.find(',');
    if (comma != 0) into.emplace_back(text.substr(0, comma));
    text = comma == std::string_view::npos ? std::string_view{} : text.substr(comma + 1);
  }
}

// "1042" goes on with the next number, "1042_7" within an array, "1042_" with the array's first task.
bool read_after(const HttpRequest& request, ListJobs& call) {
  const auto text = request.parameter("after").value_or("0");
  const auto mark = text.find('_');
  if (!read_whole(std::string_view(text).substr(0, mark), call.after)) return false;
  if (mark == std::string::npos) return true;
  auto& task = call.after_task.emplace(JobId::no_task);
  return mark + 1 == text.size() || (read_whole(std::string_view(text).substr(mark + 1), task) && task >= 0);
}

// False when the parameter is there and names none: an empty variable of a script must not mean every state.
bool read_states(const HttpRequest& request, std::vector<std::string>& states) {
  bool given = false;
  for (const auto& [name, value] : request.query) {
    if (name != "state") continue;
    given = true;
    split_words(value, states);
  }
  return !given || !states.empty();
}

// The field appears only when something still holds a released job.
void add_still_waits(const Acknowledged& done, nlohmann::ordered_json& answer) {
  for (const auto& why : done.still_waits) {
    answer["still_waits"].push_back(
        {{"text", to_text(why)}, {"code", to_word(why.code)}, {"values", reason_values_json(why)}});
  }
}

HttpResponse acknowledge(const Acknowledged& done) {
  nlohmann::ordered_json answer{{"acknowledged", true}};
  add_still_waits(done, answer);
  return {.body = to_text(answer)};
}

void act(const RouteContext& context, const HttpRequest& request, const PathArguments& arguments, ActOnJob call,
         Respond respond) {
  auto job = read_job_name(arguments.front(), context.site);
  if (!job) return respond(problem(job.error()));
  call.job = *job;
  context.handler.call(request.caller, std::move(call), answering<Acknowledged>(std::move(respond), acknowledge));
}

// A run that was given up is the same job; one that had ended is a new one.
HttpResponse show_rerun(const SiteName& site, const ApiAnswer& answer) {
  const auto* made = std::get_if<Submitted>(&answer);
  if (!made || made->jobs.empty()) return {.body = R"({"acknowledged":true,"new_job":null})"};
  return {.body = R"({"acknowledged":true,"new_job":")" + format_job(site, made->jobs.front()) + "\"}"};
}

// Nothing when they are right.
std::optional<HttpResponse> read_selection(const HttpRequest& request, ListJobs& call) {
  auto& selector = call.selector;
  if (request.parameter("history") == "all") selector.phase = JobPhase::any;
  if (is_set(request, "only_guests")) selector.source = JobSource::guests;
  selector.folds_arrays = request.parameter("arrays") == "fold";
  selector.search = request.parameter("search").value_or("");
  for (const auto& [name, time] : {std::pair("from_ms", &selector.from), std::pair("until_ms", &selector.until)}) {
    if (!read_number(request, name, time->unix_ms)) return bad_parameter(name, ReasonCode::must_be_epoch_ms);
  }
  if (!read_number(request, "offset", call.offset)) return bad_parameter("offset", ReasonCode::must_be_job_count);
  constexpr std::string_view orders[] = {"number", "newest", "oldest", "attention"};
  const auto* order = std::find(std::begin(orders), std::end(orders), request.parameter("order").value_or("number"));
  if (order == std::end(orders))
    return bad_parameter("order", {ReasonCode::must_be_one_of, {{"words", "number, newest, oldest, attention"}}});
  call.order = static_cast<JobOrder>(order - orders);
  return std::nullopt;
}

constexpr std::size_t jobs_per_act_max = 500;  // within what may wait for the controller (RequestLimit)

struct ActForm {
  std::optional<JobAct> act;
  std::vector<std::string> jobs;
  std::string reason;
};

Complaint read_act(const json& value, ActForm& form) {
  for (const auto each : {JobAct::cancel, JobAct::hold, JobAct::release}) {
    if (value == std::string(to_word(each))) form.act = each;
  }
  return form.act ? Complaint() : Complaint(ReasonCode::must_be_one_of, {{"words", "cancel, hold, release"}});
}

const FormField<ActForm> act_fields[] = {
    {"act", read_act},
    {"jobs", [](const json& v, ActForm& f) { return read_texts(v, f.jobs); }},
    {"reason", [](const json& v, ActForm& f) { return read_operators_reason(v, f.reason); }},
};

HttpResponse show_acts(const std::vector<std::string>& jobs, const std::map<std::size_t, ApiReply>& replies) {
  auto done = nlohmann::ordered_json::array();
  auto failed = done;
  for (const auto& [index, reply] : replies) {
    if (reply) {
      done.push_back(jobs[index]);
      continue;
    }
    const auto why = reason_of(reply.error());
    failed.push_back({{"job", jobs[index]},
                      {"detail", reply.error().text},
                      {"code", to_word(why.code)},
                      {"values", reason_values_json(why)}});
  }
  nlohmann::ordered_json answer{{"done", done}, {"failed", failed}};
  for (const auto& [index, reply] : replies) {
    if (const auto* each = reply ? std::get_if<Acknowledged>(&reply.value()) : nullptr) add_still_waits(*each, answer);
  }
  return {.body = to_text(answer)};
}

}  // namespace

void act_on_jobs(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto value = json::parse(request.body, nullptr, false);
  const auto form = std::make_shared<ActForm>();
  auto complaint = value.is_discarded() ? Complaint(ReasonCode::not_json) : read_form(value, *form, act_fields);
  if (!complaint.empty()) return respond(problem(wrong_body(std::move(complaint))));
  if (!form->act) return respond(bad_parameter("act", ReasonCode::must_be_given));
  if (request.caller.is_suspended && form->act != JobAct::cancel && form->act != JobAct::hold)
    return respond(problem(403, "refused", ReasonCode::organisation_suspended));
  if (form->jobs.size() > jobs_per_act_max)
    return respond(bad_parameter("jobs", {ReasonCode::must_have_fewer, {{"most", jobs_per_act_max}}}));
  const auto keep =
      gather<ApiReply>(form->jobs.size(), [form, respond](const auto& all) { respond(show_acts(form->jobs, all)); });
  request.caller.asks_alone = false;
  for (std::size_t i = 0; i < form->jobs.size(); ++i) {
    if (const auto job = read_job_name(form->jobs[i], context.site)) {
      context.handler.call(request.caller, ActOnJob{.act = *form->act, .job = *job, .reason = form->reason},
                           std::bind_front(keep, i));
    } else {
      keep(i, job.error());
    }
  }
}

void list_jobs(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  ListJobs call;
  auto& selector = call.selector;
  if (const auto user = request.parameter("user").value_or(""); !user.empty()) selector.users.emplace_back(user);
  if (const auto name = request.parameter("name").value_or(""); !name.empty()) selector.names.emplace_back(name);
  for (const auto& [name, value] : request.query) {
    if (name == "state") split_words(value, selector.states);
  }
  if (is_set(request, "history")) selector.phase = JobPhase::ended;
  if (request.parameter("guests") && !is_set(request, "guests")) selector.source = JobSource::own;
  if (!read_number(request, "limit", call.limit) || call.limit == 0 || call.limit > list_limit_max) {
    return respond(bad_parameter("limit", must_be_count(1, list_limit_max)));
  }
  std::uint64_t number = 0;
  if (!read_number(request, "number", number)) return respond(bad_parameter("number", ReasonCode::must_be_job_number));
  if (number != 0) selector.jobs.push_back({.number = number});
  if (!read_after(request, call)) {
    return respond(bad_parameter("after", ReasonCode::must_be_job_or_task));
  }
  if (auto wrong = read_selection(request, call)) return respond(std::move(*wrong));
  const auto render = [](const JobList& list) { return HttpResponse{.body = to_text(job_list_json(list))}; };
  context.handler.call(request.caller, std::move(call), answering<JobList>(std::move(respond), render));
}

void get_job(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  auto job = read_job_name(arguments.front(), context.site);
  if (!job) return respond(problem(job.error()));
  GetJob call{.job = *job};
  if (!read_wait(request, call.wait)) return respond(bad_parameter("wait", ReasonCode::must_be_seconds));
  context.handler.call(request.caller, std::move(call), answering<JobView>(std::move(respond), show_job));
}

void why_job(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  auto job = read_job_name(arguments.front(), context.site);
  if (!job) return respond(problem(job.error()));
  const auto render = [](const Why& why) { return HttpResponse{.body = to_text(why_json(why))}; };
  context.handler.call(request.caller, WhyJob{*job}, answering<Why>(std::move(respond), render));
}

void cancel_job(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  ActOnJob call{.act = JobAct::cancel};
  if (!read_states(request, call.states)) {
    return respond(bad_parameter("state", ReasonCode::must_be_states));
  }
  if (auto wrong = read_operators_reason(request.parameter("reason").value_or(""), call.reason); !wrong.empty())
    return respond(bad_parameter("reason", std::move(wrong)));
  act(context, request, arguments, std::move(call), std::move(respond));
}
void hold_job(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  act(context, request, arguments, {.act = JobAct::hold}, std::move(respond));
}
void release_job(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  act(context, request, arguments, {.act = JobAct::release}, std::move(respond));
}
void requeue_job(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  act(context, request, arguments, {.act = JobAct::requeue}, std::move(respond));
}
void update_job(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  auto change = parse_change(request.body, {.site = context.site, .store = context.store, .caller = request.caller});
  if (!change) return respond(problem(change.error()));
  act(context, request, arguments, {.act = JobAct::update, .change = std::move(*change)}, std::move(respond));
}
void rerun_job(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  auto job = read_job_name(arguments.front(), context.site);
  if (!job) return respond(problem(job.error()));
  ActOnJob call{.act = JobAct::rerun, .job = *job, .idempotency_key = std::string(request.idempotency_key)};
  context.handler.call(request.caller, std::move(call),
                       [respond = std::move(respond), site = context.site](const ApiReply& reply) {
                         respond(reply ? show_rerun(site, *reply) : problem(reply.error()));
                       });
}

}  // namespace hansa::gateway
