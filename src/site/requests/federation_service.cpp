#include "src/site/requests/federation_service.hpp"

#include <cstdio>
#include <filesystem>
#include <thread>

#include "messages/access.hpp"
#include "messages/federation.hpp"
#include "messages/notes.hpp"
#include "protocol/admission/admissions.hpp"
#include "protocol/admission/documents.hpp"
#include "protocol/wire/codec.hpp"
#include "src/base/keys/key_doubt.hpp"
#include "src/base/log/log.hpp"
#include "src/base/os/sync_folder.hpp"
#include "src/site/enrolment/enrolment_client.hpp"
#include "src/site/enrolment/invitation_text.hpp"

namespace hansa {
namespace {

// How long news of a new transport key has before the old one goes.
constexpr auto rotation_notice = std::chrono::seconds(2);
constexpr auto errand_time_max = std::chrono::hours(1);
constexpr int route_within_ms = 3'000;

Error for_operators(const SiteName& site) {
  return refusal({ReasonCode::operators_only, {{"act", "change whom " + site.value + " trusts"}}});
}
Error busy() {
  return overloaded(ReasonCode::federation_busy);
}

// The same check, with what is at the ports for files that were tried in vain.
SiteCheck dialled(SiteCheck check, const Proxies& proxies, const std::atomic<bool>& stopping) {
  std::string tried;
  for (const auto& endpoint : check.endpoints) {
    const auto there = enrolment::can_connect(endpoint, route_within_ms, proxies, [&] { return stopping.load(); });
    if (there) {
      check.text =
          to_text(Reason(ReasonCode::check_wrong_files_port, {{"endpoint", endpoint}, {"site", check.site.value}}));
      return check;
    }
    tried += (tried.empty() ? "" : "; ") + there.error().text;
  }
  check.text = to_text(Reason(ReasonCode::check_port_closed, {{"finding", check.failed + ": " + tried}}));
  return check;
}

Duration until(WallTime now, WallTime then) {
  return std::chrono::milliseconds(then.unix_ms - now.unix_ms);
}

}  // namespace

FederationService::FederationService(Parts parts, AdapterHost& adapters)
    : parts_(std::move(parts)),
      server_({.secret = parts_.keys.transport_secret,
               .ask =
                   [this](SignedEnrolment request, std::function<void(Enrolled)> answer) {
                     to_controller({.user = "", .is_operator = false}, Enrol{std::move(request)},
                                   [answer = std::move(answer)](ApiReply reply) {
                                     const auto* made = reply ? std::get_if<Enrolled>(&reply.value()) : nullptr;
                                     Enrolled failed;
                                     if (!reply) failed.refusal = reply.error().text;
                                     answer(made ? *made : failed);
                                   });
                   }}),
      stopping_(adapters.stopping()),
      errands_(adapters, {.name = "federation", .sharing = {.name = "federation errands", .limits = {.total = 1}}}) {}

template <class T>
void FederationService::run_errand(std::function<Result<T>()> work, AnswerTo<T> done) {
  if (errand_runs_.exchange(true)) return done(busy());
  errands_.ask_for<T>({errand_time_max, busy()}, std::move(work), [this, done = std::move(done)](Result<T> result) {
    errand_runs_ = false;
    done(std::move(result));
  });
}

void FederationService::open_for(const std::map<std::string, std::string>& stored) {
  const auto found = stored.find(documents::charter);
  if (found == stored.end() || parts_.listen.empty()) return;
  const auto now = parts_.clock->now().wall;
  Duration longest{0};
  for (auto at = stored.lower_bound(std::string(documents::invitations)); at != stored.end(); ++at) {
    if (!at->first.starts_with(documents::invitations)) break;
    const auto invitation = decode<Invitation>(at->second);
    if (invitation && invitation->used_by.is_zero()) longest = std::max(longest, until(now, invitation->expires));
  }
  if (longest <= Duration{0}) return;
  const auto opened = server_.open(parts_.listen, FederationId{parts_.signatures->hash(found->second).bytes}, longest);
  if (!opened) log_event(LogSeverity::error, "enrolment_desk_closed", {{"text", opened.error().text}});
}

void FederationService::call(const Caller& caller, TrustCall call, std::function<void(ApiReply)> answer) {
  if (auto* wanted = std::get_if<Invite>(&call)) return invite(caller, std::move(*wanted), std::move(answer));
  if (const auto* wanted = std::get_if<JoinFederation>(&call)) return join(caller, *wanted, std::move(answer));
  if (std::holds_alternative<RotateTransportKey>(call)) return rotate(caller, std::move(answer));
  if (const auto* wanted = std::get_if<CheckSite>(&call)) return check(caller, *wanted, std::move(answer));
  to_controller(caller, std::move(call), std::move(answer));
}

void FederationService::to_controller(const Caller& caller, TrustCall call,
                                      std::function<void(ApiReply)> answer) const {
  parts_.controller(caller, ApiCall{std::move(call)}, std::move(answer));
}

// Open the server before handing out the line, or nobody could use it.
void FederationService::invite(const Caller& caller, Invite call, std::function<void(ApiReply)> answer) {
  call.endpoints = parts_.advertise;
  const auto valid = call.valid;
  to_controller(caller, std::move(call), [this, caller, valid, answer = std::move(answer)](ApiReply reply) {
    auto* made = reply ? std::get_if<InvitationMade>(&reply.value()) : nullptr;
    if (!made) return answer(std::move(reply));
    const auto opened = server_.open(parts_.listen, made->line.federation, valid);
    if (!opened) {
      to_controller(caller, WithdrawInvitation{made->line.invitation}, [](const ApiReply&) {});
      return answer(opened.error());
    }
    made->text = invitation_text(made->line);
    answer(std::move(reply));
  });
}

// The daemon can't tell whether the caller of an earlier join still waits, so a new join takes its place.
void FederationService::join(const Caller& caller, const JoinFederation& call, std::function<void(ApiReply)> answer) {
  if (!caller.is_operator) return answer(for_operators(parts_.site));
  const auto line = parse_invitation(call.line);
  if (!line) return answer(line.error());
  const auto errand = [this, line = *line, number = ++latest_join_] { return enrol(line, number); };
  const auto take = [this, caller, line = *line, answer](Result<Enrolled> enrolled) {
    if (!enrolled) return answer(enrolled.error());
    to_controller(caller, TakeAdmission{.line = line, .answer = std::move(*enrolled)}, answer);
  };
  // Whoever is in a federation already shall not use up an invitation.
  to_controller(caller, ShowTrust{}, [this, errand, take, answer](const ApiReply& reply) {
    const auto* view = reply ? std::get_if<TrustView>(&reply.value()) : nullptr;
    if (!view) return answer(reply);
    if (!view->federation.is_zero()) {
      return answer(
          refusal({ReasonCode::in_federation, {{"site", parts_.site.value}, {"federation", view->federation_name}}}));
    }
    errands_.ask_for<Enrolled>({errand_time_max, busy()}, errand, take);
  });
}

Result<Enrolled> FederationService::enrol(const InvitationLine& line, std::uint64_t join_number) const {
  const auto request = sign_enrolment(*parts_.signatures, {.federation = line.federation,
                                                           .invitation = line.invitation,
                                                           .secret = line.secret,
                                                           .site = parts_.site,
                                                           .identity = parts_.keys.identity,
                                                           .transport = parts_.keys.transport,
                                                           .region = parts_.region,
                                                           .clock = parts_.clock->now().wall,
                                                           .reads_sponsor_votes = true});
  const auto gives_up = [this, join_number] { return stopping_ || latest_join_ != join_number; };
  auto enrolled = enrolment::request_enrolment(line, request, parts_.proxies, gives_up);
  if (!enrolled && gives_up()) return busy();
  return enrolled;
}

// Others hear of the new key first; then the daemon begins anew with it. Runs go on meanwhile, as over any restart.
void FederationService::rotate(const Caller& caller, std::function<void(ApiReply)> answer) {
  if (!caller.is_operator) return answer(for_operators(parts_.site));
  const auto fresh = parts_.key_files.transport + ".next";
  std::error_code ignored;
  std::filesystem::remove(fresh, ignored);
  const auto key = make_transport_key(fresh);
  if (!key) return answer(key.error());
  // If the daemon dies before the new key is in place, it starts with a key that its peers have retired.
  KeyDoubt(parts_.state_folder).note_announcement();
  to_controller(caller, AnnounceTransportKey{*key}, [this, fresh, answer](const ApiReply& reply) {
    if (!reply) return answer(reply);
    run_errand<Acknowledged>([this, fresh] { return finish_rotation(fresh); },
                             [this, answer](const auto& done) {
                               if (!done) return answer(done.error());
                               answer(ApiAnswer{*done});
                               parts_.restart();
                             });
  });
}

Result<Acknowledged> FederationService::finish_rotation(const std::string& fresh) const {
  std::this_thread::sleep_for(rotation_notice);
  const auto& file = parts_.key_files.transport;
  if (std::rename(fresh.c_str(), file.c_str()) != 0 || !sync_folder_of(file)) {
    return internal_error({ReasonCode::new_key_not_written, {{"path", file}}});
  }
  KeyDoubt(parts_.state_folder).note_rotation();
  return Acknowledged{};
}

// The controller knows that no files travel; whether anybody is at that port shows whose fault it is.
void FederationService::check(const Caller& caller, const CheckSite& call, std::function<void(ApiReply)> answer) {
  to_controller(caller, call, [this, answer](ApiReply reply) {
    const auto* made = reply ? std::get_if<SiteCheck>(&reply.value()) : nullptr;
    const bool may_be_dialled = made && made->failed == "files" && !made->endpoints.empty();
    if (!may_be_dialled) return answer(std::move(reply));
    run_errand<SiteCheck>([this, found = *made] { return dialled(found, parts_.proxies, stopping_); },
                          [answer](const auto& done) { done ? answer(ApiAnswer{*done}) : answer(done.error()); });
  });
}

}  // namespace hansa
