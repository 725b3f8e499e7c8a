#include "src/site/backup/peer_copies/trust_changes.hpp"

#include <future>

#include "messages/limits.hpp"

namespace hansa::sealed {

std::optional<Change> change_by(const TrustCall& call, const ApiReply& reply) {
  if (!reply) return std::nullopt;
  if (const auto* ban = std::get_if<BanSite>(&call))
    return ban->lift ? Change{Kind::ban, ban->site.value} : Change{Kind::ban, ban->site.value, 0, Ban{}};
  if (const auto* withdrawn = std::get_if<WithdrawInvitation>(&call))
    return Change{Kind::invitation, to_hex(withdrawn->invitation)};
  const auto* enrol = std::get_if<Enrol>(&call);
  const auto* enrolled = std::get_if<Enrolled>(&*reply);
  if (enrol == nullptr || enrolled == nullptr || !enrolled->refusal.empty()) return std::nullopt;
  return Change{Kind::invitation, to_hex(enrol->request.value.invitation)};
}

Status enforce_at(const AskController& controller, const Change& change) {
  TrustCall call = BanSite{.site = {change.id}, .lift = !std::holds_alternative<Ban>(change.record)};
  if (change.kind == Kind::invitation) {
    WithdrawInvitation withdrawal;
    if (!from_hex(change.id, withdrawal.invitation.bytes)) return success();
    call = withdrawal;
  }
  const auto told = std::make_shared<std::promise<Status>>();
  auto answer = told->get_future();
  controller({.user = "hansad", .is_operator = true}, std::move(call),
             [told](const ApiReply& reply) { told->set_value(reply ? success() : Status(reply.error())); });
  if (answer.wait_for(std::chrono::seconds(10)) == std::future_status::ready) return answer.get();
  return unreachable(ReasonCode::site_silent);
}

}  // namespace hansa::sealed
