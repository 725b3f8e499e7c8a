#include "src/site/requests/operator_audit.hpp"

#include <utility>

#include "src/site/requests/billing_audit.hpp"

namespace hansa {
namespace {

struct Act {
  const char* word;
  std::string subject;
  std::string text{};
};

// Who merely looks, or speaks for the daemon itself, is not for the book.
struct TrustActs {
  std::optional<Act> operator()(const CreateFederation& call) const { return Act{"federation", call.name}; }
  std::optional<Act> operator()(const Invite& call) const {
    return Act{"invite", call.site.value.empty() ? "a site in " + (call.region.empty() ? "any region" : call.region)
                                                 : call.site.value};
  }
  std::optional<Act> operator()(const WithdrawInvitation&) const { return Act{"withdraw", "an invitation"}; }
  std::optional<Act> operator()(const JoinFederation&) const { return Act{"join", "a federation"}; }
  std::optional<Act> operator()(const LeaveFederation&) const { return Act{"leave", "the federation"}; }
  std::optional<Act> operator()(const BanSite& call) const {
    return Act{call.lift ? "lift_ban" : "ban", call.site.value};
  }
  std::optional<Act> operator()(const EvictSite& call) const {
    return Act{call.withdraw ? "withdraw" : "evict", call.site.value};
  }
  std::optional<Act> operator()(const NameSponsor& call) const { return Act{"name_sponsor", call.site.value}; }
  std::optional<Act> operator()(const RotateTransportKey&) const { return Act{"rotate_key", "this site"}; }
  std::optional<Act> operator()(const TakeAdmission&) const { return std::nullopt; }
  std::optional<Act> operator()(const Enrol&) const { return std::nullopt; }
  std::optional<Act> operator()(const ShowTrust&) const { return std::nullopt; }
  std::optional<Act> operator()(const AnnounceTransportKey&) const { return std::nullopt; }
  std::optional<Act> operator()(const CheckSite&) const { return std::nullopt; }
};

std::string actor_of(const Caller& caller) {
  if (!caller.is_operator) return caller.user;
  return "operator " + caller.user + (caller.token.empty() ? "" : " by token " + caller.token);
}

std::optional<AuditNote> note_of_act(const Caller& caller, const ActOnJob& call, const SiteName& self,
                                     const RunIndex& directory) {
  const auto& job = call.job;
  auto note = note_of_job(caller, to_word(call.act), job, directory);
  if (caller.is_operator && call.act == JobAct::cancel && job.site != self) {
    note = AuditNote{.act = "cancel",
                     .actor = actor_of(caller),
                     .subject = format_job(job.site, {.number = job.number, .task = job.task}),
                     .text = "a guest of " + job.site.value};
  }
  if (note && !call.reason.empty()) note->text += ": " + call.reason;
  return note;
}

void add_refusal(const Error& error, AuditNote& note) {
  note.allowed = false;
  note.text = note.text.empty() ? error.text : note.text + ": " + error.text;
}

}  // namespace

std::optional<AuditNote> note_of_job(const Caller& caller, std::string_view act, const JobName& job,
                                     const RunIndex& directory) {
  if (!caller.is_operator) return std::nullopt;
  auto id = directory.resolve(job);
  if (!id) id = directory.resolve({.site = job.site, .number = job.number});  // a task that waits in its array
  const auto placed = id ? directory.find(*id) : std::nullopt;
  if (!placed || placed->request->user == caller.user) return std::nullopt;
  return AuditNote{.act = std::string(act),
                   .actor = actor_of(caller),
                   .subject = format_job(job.site, {.number = job.number, .task = job.task}),
                   .text = "a job of " + placed->request->user};
}

std::optional<AuditNote> note_of(const Caller& caller, const ApiCall& call, const SiteName& self,
                                 const RunIndex& directory) {
  if (const auto* act = std::get_if<ActOnJob>(&call)) return note_of_act(caller, *act, self, directory);
  if (const auto* billing = std::get_if<BillingCall>(&call)) {
    auto note = note_of_billing(*billing);
    if (note) note->actor = actor_of(caller);
    return note;
  }
  std::optional<Act> act;
  if (const auto* on_site = std::get_if<ActOnSite>(&call)) {
    act = Act{to_word(on_site->act).data(), on_site->site.value.empty() ? "this site" : on_site->site.value};
    if (!on_site->pool.empty()) act->subject = on_site->pool;
    act->text = on_site->maintenance.reason;
  } else if (const auto* trust = std::get_if<TrustCall>(&call)) {
    act = std::visit(TrustActs{}, *trust);
  }
  if (!act) return std::nullopt;
  return AuditNote{.act = act->word, .actor = actor_of(caller), .subject = act->subject, .text = act->text};
}

std::vector<AuditNote> notes_of_acts(const Caller& caller, ActOnJob each, const ActsDone& acts, const SiteName& self,
                                     const RunIndex& directory) {
  std::vector<AuditNote> notes;
  for (const auto& [job, result] : acts.lines) {
    each.job = job;
    auto note = note_of_act(caller, each, self, directory);
    if (note && !result) add_refusal(result.error(), *note);
    if (note) notes.push_back(std::move(*note));
  }
  return notes;
}

std::function<void(ApiReply)> noted(AuditNote note, const std::function<void(AuditNote)>& audit,
                                    std::function<void(ApiReply)> answer) {
  return [note = std::move(note), audit, answer = std::move(answer)](ApiReply reply) mutable {
    if (!reply) add_refusal(reply.error(), note);
    audit(std::move(note));
    answer(std::move(reply));
  };
}

}  // namespace hansa
