// Admissions under a wrong clock (A32). A statement that is dated in the future does not count yet. It is kept all the
// same, so that an operator can be told of it, and so that it counts as soon as the clock is set.
#include <algorithm>
#include <cstdlib>

#include "protocol/admission/admissions.hpp"

namespace hansa {
namespace {

constexpr std::size_t postponed_max = 256;
// Another site's certificate may be dated years ahead, and that site may never come back.
constexpr Duration reported_for = std::chrono::hours(24);

}  // namespace

void Admissions::notice_clock_step(const Now& now) {
  constexpr std::int64_t step_min_ms = 60'000;
  const auto base_ms = now.wall.unix_ms - (now.instant - Instant{}) / std::chrono::milliseconds(1);
  const auto before_ms = std::exchange(clock_base_ms_, base_ms);
  if (before_ms && std::llabs(base_ms - *before_ms) >= step_min_ms) due_ = now.instant;
}

// Of a peer's early statements, only the certificates that a sponsor has really signed are kept.
void Admissions::postpone(const Now& now, const SignedStatement& statement) {
  const auto& value = statement.value;
  if (!std::holds_alternative<AdmissionCertificate>(value.what) || !is_early(now, value.at)) return;
  const auto signer = standings_.find(value.signer);
  if (signer == standings_.end() || signer->second.kind != StandingKind::member || !signer->second.right.granted)
    return;
  const auto id = book_.id_of(statement);
  if (postponed_.size() >= postponed_max || postponed_.contains(id) || !book_.is_signed(statement)) return;
  postponed_[id] = {.statement = statement, .since = now.instant};
  find_early(now);
  schedule(now);
}

void Admissions::take_postponed(const Now& now, Effects& out) {
  for (std::size_t before = postponed_.size() + 1; postponed_.size() < before;) {
    before = postponed_.size();
    std::erase_if(postponed_, [&](const auto& entry) {
      std::optional<StatementId> gone;
      const auto taken = book_.take(now.wall, entry.second.statement, &gone);
      if (taken == Taken::news) keep(entry.first, entry.second.statement, gone, out);
      return taken != Taken::early;
    });
  }
}

void Admissions::find_early(const Now& now) {
  early_.clear();
  const auto add = [&](const Statement& statement) {
    const auto* certificate = std::get_if<AdmissionCertificate>(&statement.what);
    if (certificate == nullptr || !is_early(now, statement.at)) return;
    const auto subject = standings_.find(certificate->identity);
    const bool is_member_anyway = subject != standings_.end() && subject->second.kind == StandingKind::member;
    if (is_member_anyway || is_banned(certificate->site, certificate->identity)) return;
    const auto signer = standings_.find(statement.signer);
    const bool is_own = certificate->identity == signatures_.identity();
    early_[is_own ? self_.site : certificate->site] = {
        .sponsor = signer == standings_.end() ? SiteName{"?"} : signer->second.certificate.site,
        .from = statement.at,
        .is_own = is_own};
  };
  for (const auto& [key, standing] : standings_) {  // the book has them if the clock was set back
    if (standing.kind == StandingKind::not_vouched) add(book_.find(standing.admission)->value);
  }
  for (const auto& [id, held] : postponed_) {
    const auto* certificate = std::get_if<AdmissionCertificate>(&held.statement.value.what);
    const bool is_own = certificate != nullptr && certificate->identity == signatures_.identity();
    if (is_own || now.instant - held.since < reported_for) add(held.statement.value);
  }
}

const EarlyCertificate* Admissions::early_own_certificate() const {
  const auto found = early_.find(self_.site);
  return found != early_.end() && found->second.is_own ? &found->second : nullptr;
}

}  // namespace hansa
