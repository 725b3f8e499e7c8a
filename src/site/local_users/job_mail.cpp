#include "src/site/local_users/job_mail.hpp"

#include <algorithm>
#include <cctype>

#include "messages/limits.hpp"
#include "src/base/log/log.hpp"
#include "src/base/os/find_program.hpp"
#include "src/site/local_users/helper_process.hpp"
#include "src/site/local_users/mail_subject.hpp"

namespace hansa {
namespace {

bool asks_for(const JobHome& home, const std::string& type) {
  return ("," + home.mail_types + ",").contains("," + type + ",");
}

// The event's words in the subject, as Slurm has them. Empty if the user did not ask for mail about this event.
std::string news_of(const JobView& job, const std::string& kind) {
  const auto& home = *job.request->home;
  const auto wants = [&](const char* type) { return asks_for(home, type) || asks_for(home, "ALL"); };
  if (kind == "job_started") return wants("BEGIN") ? "Began" : "";
  if (kind == "job_requeued") return wants("REQUEUE") ? "Requeued" : "";
  if (kind == "job_blocked") return wants("INVALID_DEPEND") ? "Invalid dependency" : "";
  const bool failed = job.state != "COMPLETED";
  if (!wants("END") && !(failed && wants("FAIL")) && !(job.state == "TIMEOUT" && asks_for(home, "TIME_LIMIT")))
    return {};
  return (failed ? "Failed, " : "Ended, ") + job.state + ", ExitCode " + std::to_string(job.outcome->exit.code);
}

// Accepts only plain addresses, because a mailer would also take an option, a file or a command in their place.
bool is_address_list(const std::string& text) {
  const auto is_plain = [](unsigned char c) { return std::isalnum(c) != 0 || std::string_view("@._+-,").contains(c); };
  const auto list = "," + text;
  return std::all_of(text.begin(), text.end(), is_plain) && list.find(",-") == std::string::npos &&
         !list.contains(",+") && !list.contains(",.");
}

// Keeps the value on one line behind its label, because mailers treat some line starts, such as "~", as commands.
std::string mail_line(const std::string& label, std::string value) {
  std::replace_if(
      value.begin(), value.end(), [](unsigned char c) { return c < ' '; }, ' ');
  return value.empty() ? "" : label + ": " + value + "\n";
}

}  // namespace

std::string find_mailer(const std::string& configured) {
  if (!configured.empty()) return configured == "none" ? "" : configured;
  const auto path = from_environment("PATH") + ":/usr/sbin";
  const auto mail = find_program("mail", path);
  return mail.empty() ? find_program("sendmail", path) : mail;
}

void JobMail::hear(const FederationEvent& event) {
  if (event.kind == "budget_low" && is_address_list(event.user))  // PlatformMail handles organisations
    post(holder_of_user(event.user), event.user, "Hansa: your budget runs low", mail_line("Warning", event.text), "");
  if (event.kind != "job_started" && event.kind != "job_finished" && event.kind != "job_requeued" &&
      event.kind != "job_blocked")
    return;
  auto name = parse_job_name(event.job);
  const auto id = name ? jobs_.resolve(*name) : std::nullopt;
  const auto job = id && jobs_.is_own(*id) ? jobs_.find(*id) : std::nullopt;
  if (!job || job->request->home->mail_types.empty()) return;
  const bool may_recur = event.kind == "job_requeued" || (event.kind == "job_blocked" && name->task == JobId::no_task);
  if (!may_recur && !asks_for(*job->request->home, "ARRAY_TASKS")) {
    name->task = JobId::no_task;
    const std::lock_guard lock(mutex_);
    if (!told_.emplace(name->number, event.kind).second) return;
    constexpr std::size_t remembered_max = 100'000;
    if (told_.size() > remembered_max) told_.erase(told_.begin());
  }
  ask(*name, event.kind);
}

// Fetches the job from the controller and mails. For an end, first waits until the results of all tasks are home.
void JobMail::ask(const JobName& name, const std::string& kind) {
  const bool is_end = kind == "job_finished";
  const GetJob question{.job = name, .wait = std::chrono::minutes(is_end ? 5 : 0)};
  controller_({.is_operator = true}, question, [this, name, kind, is_end](const ApiReply& reply) {
    const auto* job = reply ? std::get_if<JobView>(&*reply) : nullptr;
    if (job == nullptr) return;
    is_end && !(job->outputs_home && job->outcome) ? ask(name, kind) : send(*job, kind);
  });
}

void JobMail::send(const JobView& job, const std::string& kind) const {
  const auto& home = *job.request->home;
  const auto news = news_of(job, kind);
  if (news.empty()) return;
  const auto& to = home.mail_user.empty() ? job.user : home.mail_user;
  const auto subject =
      "Hansa Job_id=" + job.id_text.substr(job.origin.value.size() + 1) + " Name=" + job.name + " " + news;
  const auto body =
      mail_line("Job", job.id_text) + mail_line("State", job.state) + mail_line("Site", job.host.value) +
      mail_line("Folder", home.start_folder) + mail_line("Reason", job.outcome ? job.outcome->reason.text() : "") +
      mail_line("Next", kind == "job_blocked"
                            ? "its dependency can never hold: cancel it, or change that with scontrol update"
                            : "");
  post(holder_of(*job.request), to, subject, body, job.id_text);
}

void JobMail::post(const ShareHolder& holder, const std::string& to, const std::string& subject,
                   const std::string& body, const std::string& job) const {
  const AdapterTimeout timeout{std::chrono::hours(24), overloaded({ReasonCode::too_many_at_once, {{"what", "mail"}}})};
  const auto work = [=, this] { return deliver(to, subject, body, job), success(); };
  const auto log_failure = [job](const Status& sent) {
    if (!sent) log_event(LogSeverity::warn, "mail_failed", {{"job", job}, {"text", sent.error().text}});
  };
  adapter_.ask_for<Unit>(timeout, work, log_failure, holder);
}

void JobMail::deliver(const std::string& to, const std::string& subject, const std::string& body,
                      const std::string& job) const {
  const auto fail = [&](const std::string& text) {
    log_event(LogSeverity::warn, "mail_failed", {{"job", job}, {"text", text}});
  };
  if (!is_address_list(to)) return fail("'" + to + "' is no mail address");
  const bool takes_headers = mailer_.ends_with("/sendmail");
  using Words = std::vector<std::string>;
  HelperProcess mailer(
      mailer_, takes_headers ? Words{mailer_, "-i", to} : Words{mailer_, "-s", encode_subject(subject, " "), to});
  const auto headers =
      mail_line("To", to) + "Subject: " + encode_subject(subject, "\n ") +
      "\nMIME-Version: 1.0\nContent-Type: text/plain; charset=utf-8\nContent-Transfer-Encoding: 8bit\n\n";
  constexpr auto patience = std::chrono::seconds(20);
  Channel{.socket = mailer.socket(), .patience = patience}.send_bytes(takes_headers ? headers + body : body);
  if (!mailer.finish(patience)) fail(mailer_ + " failed or took more than 20 s");
}

}  // namespace hansa
