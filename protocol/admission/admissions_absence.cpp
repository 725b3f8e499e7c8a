// Admissions after an absence (A30). A site that was away has missed renewals, so its peers look expired. It must still
// let them connect, or nobody could show it those renewals.
#include <algorithm>

#include "protocol/admission/admissions.hpp"
#include "protocol/admission/documents.hpp"

namespace hansa {
namespace {

PutDocument expiry_document(const Standing& standing) {
  return {documents::named(documents::expiries, standing.admission), std::to_string(standing.expires.unix_ms)};
}

}  // namespace

// Records an expiry as certain only if this site is linked to most members, and so would have heard of a renewal. An
// expiry that is noticed late does not count: the machine has slept, or its clock was set.
void Admissions::witness_expiry(const Now& now, const Standing& expired, const Standings& before, Effects& out) {
  if (now.wall > later(expired.expires, options_.skew + std::chrono::minutes(1))) return;
  std::size_t members = doubted_.size(), in_touch = 0;
  for (const auto& [key, standing] : before) {
    if (standing.kind != StandingKind::member) continue;
    ++members;
    if (key == signatures_.identity() || links_.contains(standing.certificate.site)) ++in_touch;
  }
  if (2 * in_touch <= members) return;
  auto document = expiry_document(expired);
  witnessed_[document.name] = document.bytes;
  out.persist.emplace_back(std::move(document));
}

void Admissions::find_doubted(const Now& now) {
  doubted_.clear();
  const auto* self = own();
  const auto may_be_renewed = [&](const Standing& standing) {
    if (standing.kind != StandingKind::expired || standing.expires < self->since) return false;
    const auto document = expiry_document(standing);
    const auto seen = witnessed_.find(document.name);
    return now.wall < later(standing.expires, options_.lifetime) &&
           (seen == witnessed_.end() || seen->second != document.bytes);
  };
  // A site that was restored from an old backup may lack its own renewal too, and so look expired to itself.
  if (self == nullptr || (!is_member() && !may_be_renewed(*self))) return;
  for (const auto& [key, standing] : standings_) {
    const auto& certificate = standing.certificate;
    if (&standing == self || is_banned(certificate.site, key)) continue;
    if (may_be_renewed(standing) || (!is_member() && standing.kind == StandingKind::member))
      doubted_.push_back({certificate.site, key, certificate.transport});
  }
}

// Greets a peer that looks expired. This site may look expired to the peer too, so it sends proof of its membership.
void Admissions::greet_doubted(const SiteName& peer, Effects& out) const {
  if (is_member()) answer_with(peer, book_.with_chain({own()->admission}), {}, out);
  out.send.push_back({peer, summary(true)});
}

void Admissions::hear_doubted(const Now& now, const SiteName& from, const Message& message, Effects& out) {
  if (const auto* news = std::get_if<TrustNews>(&message))
    step(now, from, TrustNews{.statements = news->statements}, out);
  const auto* theirs = std::get_if<TrustSummary>(&message);
  if (theirs != nullptr && !theirs->listed) step(now, from, *theirs, out);
}

}  // namespace hansa
