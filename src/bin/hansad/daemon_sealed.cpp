// Copies revocations and bans to peers (src/site/backup/peer_copies), so that a restore from a backup can't undo them.
#include "actors/controller_client.hpp"
#include "protocol/admission/documents.hpp"
#include "protocol/billing/charges/awaited_changes.hpp"
#include "src/bin/hansad/daemon_parts.hpp"
#include "src/platform/changes/change_log.hpp"
#include "src/site/backup/peer_copies/dataset_changes.hpp"
#include "src/site/backup/peer_copies/trust_changes.hpp"

namespace hansa {

static std::set<std::string> sites_banned_in(const StoredState& stored) {
  std::set<std::string> sites;
  for (const auto& [name, bytes] : stored.documents) {
    if (name.starts_with(documents::bans)) sites.insert(name.substr(documents::bans.size()));
  }
  return sites;
}

Status Daemon::Parts::open_sealed_changes(const StoredState& stored, GatewayOptions& options) {
  auto opened = sealed::Revocations::open({.path = config.state + "/revocations",
                                           .clock = [this] { return clock.now().wall; },
                                           .enforce = std::bind_front(&Parts::enforce, this)},
                                          sites_banned_in(stored));
  if (!opened) return opened.error();
  revocations = std::move(*opened);
  auto* log = watch_platform_changes();
  sealed::SealedChanges::Parts parts{ControllerClient(addresses), *revocations, log};
  if (log != nullptr) parts.add_organisations = std::bind_front(&platform::ChangeLog::add_unknown, log);
  sealed_changes = std::make_unique<sealed::SealedChanges>(std::move(parts), *runtime);
  if (billing::may_await_changes(stored.documents, stored.store)) sealed_changes->doubt_before(clock.now().wall);
  for (auto* book : {tokens.get(), service_keys.get()})
    book->on_revoke([this](const std::string& id) { note_revocation({sealed::Kind::token, id}); });
  options.page.on_sign_out = [this](const SignOut& it) {
    note_revocation({sealed::Kind::session, it.session_hash, 0, sealed::SignOut{it.user_hash, it.until.unix_ms}});
  };
  return success();
}

// Saves a revocation and sends it to peers. If saving fails it is still sent, but is lost if the daemon stops first.
void Daemon::Parts::note_revocation(const sealed::Change& change) {
  if (const auto noted = revocations->note(change); !noted)
    log_event(LogSeverity::warn, "revocation_not_saved", {{"text", noted.error().text}});
  sealed_changes->send();
}

AskController Daemon::Parts::controller_noting_revocations() {
  return [this, ask = AskController(ControllerClient(addresses))](const Caller& caller, const ApiCall& call,
                                                                  std::function<void(ApiReply)> answer) {
    ask(caller, call, [this, call, answer = std::move(answer)](ApiReply reply) {
      const auto* trust_call = std::get_if<TrustCall>(&call);
      if (const auto change = trust_call != nullptr ? sealed::change_by(*trust_call, reply) : std::nullopt)
        note_revocation(*change);
      answer(std::move(reply));
    });
  };
}

Status Daemon::Parts::enforce(const sealed::Change& change) {
  if (change.kind == sealed::Kind::token)
    return (service_keys->is_valid(change.id) ? service_keys : tokens)->revoke(change.id);
  if (change.kind == sealed::Kind::dataset_sites) {
    const auto restriction = sealed::restriction_in(change);
    return restriction ? volume_service->set_sites(*restriction) : success();
  }
  if (change.kind != sealed::Kind::session) return sealed::enforce_at(ControllerClient(addresses), change);
  const auto* sign_out = std::get_if<sealed::SignOut>(&change.record);
  if (sign_out == nullptr || sign_out->until_ms < clock.now().wall.unix_ms) return success();
  return gateway->restore_sign_out({change.id, sign_out->user_hash, {sign_out->until_ms}});
}

}  // namespace hansa
