#include "protocol/admission/standing.hpp"

#include <algorithm>
#include <tuple>
#include <vector>

namespace hansa {
namespace {

struct Eviction {
  WallTime at;
  bool subtree = false;
  std::set<StatementId> kept;
};

// What a vote is about: a site and one of its admissions. Votes from before protocol 3 name none.
using Ballot = std::pair<IdentityKey, StatementId>;

class Reckoning {
 public:
  Reckoning(const TrustBook& book, const AdmissionOptions& options, WallTime now)
      : book_(book), options_(options), now_(now), keys_(book.subjects()) {}

  Standings all() {
    decide_evictions();
    Standings standings;
    for (const auto& key : keys_) standings.emplace(key, standing_of(key));
    for (auto& [key, standing] : standings) count_votes(key, standing);
    for (auto& [key, standing] : standings) settle_right(standing);
    settle_names(standings);
    return standings;
  }

 private:
  // --- Certificates that count ---------------------------------------------------------------------------------------

  // Clocks may differ, so a certificate can seem to rest on a later one that in truth rests on it. What failed while
  // this one was still undecided is therefore looked at again, if this one turns out to count.
  bool counts(const StatementId& admission) {
    const auto known = counts_.find(admission);
    if (known != counts_.end()) return known->second;
    counts_[admission] = false;  // nothing vouches for itself, by whatever way round
    const auto failed_before = failed_.size();
    if (book_.certificate(admission).identity != book_.signer_of(admission) && !is_vouched(admission)) {
      failed_.push_back(admission);
      return false;
    }
    for (; failed_.size() > failed_before; failed_.pop_back()) counts_.erase(failed_.back());
    return counts_[admission] = true;
  }

  // By the newest certificate that its signer held when it signed.
  bool is_vouched(const StatementId& admission) {
    const auto& signer = book_.signer_of(admission);
    const auto at = book_.signed_at(admission);
    std::optional<StatementId> by;
    for (const auto& id : book_.admissions_of(signer)) {
      if (book_.covers(id, at) && (!by || rank(id) > rank(*by)) && counts(id)) by = id;
    }
    return by && !is_closed(signer, *by, admission) && (!book_.has_sponsor_votes() || had_right(admission));
  }

  // The book takes certificates from a site with a single vote.
  bool had_right(const StatementId& admission) {
    const auto at = book_.signed_at(admission);
    return std::ranges::any_of(book_.admissions_of(book_.signer_of(admission)), [&](const StatementId& held) {
      return book_.covers(held, at) && counts(held) &&
             (book_.entitles(held, book_.certificate(admission)) || is_named_sponsor(held, at));
    });
  }

  // Whether the signer is gone from the membership under which it signed, and this admission was not kept.
  bool is_closed(const IdentityKey& signer, const StatementId& membership, const StatementId& admission) const {
    for (const auto& id : book_.departures_of(signer)) {
      const auto& kept = std::get<Departure>(book_.find(id)->value.what).kept;
      if (ends(id, membership) && std::find(kept.begin(), kept.end(), admission) == kept.end()) return true;
    }
    const auto* out = eviction_since(signer, book_.signed_at(membership));
    return out && !out->kept.contains(admission);
  }

  // The member's own word ends its membership, and the word of whoever gave it.
  bool ends(const StatementId& departure, const StatementId& membership) const {
    const auto& signer = book_.signer_of(departure);
    const bool has_right = signer == book_.certificate(membership).identity || signer == book_.signer_of(membership);
    return has_right && book_.signed_at(departure) >= book_.signed_at(membership);
  }

  std::tuple<WallTime, StatementId> rank(const StatementId& id) const { return {book_.signed_at(id), id}; }

  // The newest that counts, among those given by a certain time.
  std::optional<StatementId> admission_of(const IdentityKey& key, WallTime by) {
    std::optional<StatementId> newest;
    for (const auto& id : book_.admissions_of(key)) {
      if (book_.signed_at(id) <= by && (!newest || rank(id) > rank(*newest)) && counts(id)) newest = id;
    }
    return newest;
  }

  // --- Evictions -----------------------------------------------------------------------------------------------------

  bool was_member(const IdentityKey& key, WallTime at) {
    const auto admission = admission_of(key, at);
    if (!admission || at > book_.expiry_of(*admission)) return false;
    for (const auto& id : book_.departures_of(key)) {
      if (ends(id, *admission) && book_.signed_at(id) <= at) return false;
    }
    const auto* out = eviction_since(key, book_.signed_at(*admission));
    return !out || out->at > at;
  }

  std::set<IdentityKey> electorate(WallTime at, const IdentityKey& subject) {
    std::set<IdentityKey> members;
    for (const auto& key : keys_) {
      if (key != subject && was_member(key, at)) members.insert(key);
    }
    return members;
  }

  const EvictionVote& vote_of(const StatementId& id) const {
    return std::get<EvictionVote>(book_.find(id)->value.what);
  }

  // Against one admission count the votes that were cast while it held, whether they name it or none.
  std::vector<StatementId> votes_in_order(const Ballot& ballot) {
    auto votes = book_.votes_against(ballot.first);
    std::erase_if(votes, [&](const StatementId& id) {
      const auto& named = vote_of(id).admission;
      if (named != StatementId{} && named != ballot.second) return true;
      return ballot.second != StatementId{} && admission_of(ballot.first, book_.signed_at(id)) != ballot.second;
    });
    std::sort(votes.begin(), votes.end(), [&](const auto& a, const auto& b) { return rank(a) < rank(b); });
    return votes;
  }

  // Those of the first `count` votes that count when the last of them is given, one of each member.
  std::vector<StatementId> valid_votes(const std::vector<StatementId>& votes, std::size_t count,
                                       std::set<IdentityKey> members) const {
    const auto at = book_.signed_at(votes[count - 1]);
    std::vector<StatementId> valid;
    for (std::size_t i = 0; i < count; ++i) {
      const bool fresh = later(book_.signed_at(votes[i]), options_.votes_within) >= at;
      if (fresh && members.erase(book_.signer_of(votes[i])) > 0) valid.push_back(votes[i]);
    }
    return valid;
  }

  std::optional<Eviction> eviction_of(const Ballot& ballot) {
    const auto votes = votes_in_order(ballot);
    for (std::size_t count = 1; count <= votes.size(); ++count) {
      const auto at = book_.signed_at(votes[count - 1]);
      const auto members = electorate(at, ballot.first);
      const auto valid = valid_votes(votes, count, members);
      if (2 * valid.size() <= members.size()) continue;
      Eviction eviction{.at = at};
      std::size_t subtree = 0;
      for (const auto& id : valid) {
        const auto& vote = vote_of(id);
        subtree += vote.subtree ? 1 : 0;
        eviction.kept.insert(vote.kept.begin(), vote.kept.end());
      }
      eviction.subtree = 2 * subtree > members.size();
      return eviction;
    }
    return std::nullopt;
  }

  // The earliest first: who is out has no vote afterwards.
  void decide_evictions() {
    std::set<Ballot> open;
    for (const auto& key : keys_) {
      for (const auto& id : book_.votes_against(key)) open.emplace(key, vote_of(id).admission);
    }
    while (!open.empty()) {
      std::optional<std::pair<Ballot, Eviction>> first;
      for (const auto& ballot : open) {
        auto eviction = eviction_of(ballot);
        if (eviction && (!first || eviction->at < first->second.at)) first.emplace(ballot, std::move(*eviction));
      }
      if (!first) return;
      open.erase(first->first);
      evicted_.emplace(first->first.first, std::move(first->second));
      counts_.clear();
      failed_.clear();
    }
  }

  // The first from that time on; null without one.
  const Eviction* eviction_since(const IdentityKey& key, WallTime since) const {
    for (auto [out, end] = evicted_.equal_range(key); out != end; ++out) {
      if (out->second.at >= since) return &out->second;
    }
    return nullptr;
  }

  // Whether somebody up the line was put out together with all that came in through it.
  bool falls_with_subtree(StatementId admission) {
    for (std::size_t step = 0; step < keys_.size(); ++step) {
      const auto& sponsor = book_.signer_of(admission);
      const auto at = book_.signed_at(admission);
      if (sponsor == book_.certificate(admission).identity) return false;
      for (auto [out, end] = evicted_.equal_range(sponsor); out != end; ++out) {
        if (out->second.subtree && out->second.at >= at) return true;
      }
      const auto above = admission_of(sponsor, later(at, options_.skew));
      if (!above) return false;
      admission = *above;
    }
    return false;
  }

  // --- Sponsors by vote ----------------------------------------------------------------------------------------------

  // Members just before each vote count, so no site that the sponsor admits has a part in naming it.
  bool is_named_sponsor(const StatementId& admission, WallTime by) {
    auto votes = book_.sponsor_votes_for(admission);
    std::sort(votes.begin(), votes.end(), [&](const auto& a, const auto& b) { return rank(a) < rank(b); });
    for (std::size_t count = 1; count <= votes.size() && book_.signed_at(votes[count - 1]) <= by; ++count) {
      const auto members = electorate({book_.signed_at(votes[count - 1]).unix_ms - 1}, {});
      if (2 * valid_votes(votes, count, members).size() > members.size()) return true;
    }
    return false;
  }

  void settle_right(Standing& standing) {
    const bool is_named = is_named_sponsor(standing.admission, now_);
    standing.right = is_named ? SponsorRight{.granted = true, .within = {}} : standing.certificate.sponsor;
    const auto votes = book_.sponsor_votes_for(standing.admission);
    if (is_named || votes.empty() || standing.kind != StandingKind::member) return;
    auto members = electorate(now_, {});
    standing.sponsor_votes_needed = static_cast<std::uint32_t>(members.size() / 2 + 1);
    for (const auto& id : votes) {
      if (later(book_.signed_at(id), options_.votes_within) >= now_ && members.erase(book_.signer_of(id)) > 0)
        ++standing.sponsor_votes;
    }
  }

  // --- Results -------------------------------------------------------------------------------------------------------

  Standing standing_of(const IdentityKey& key) {
    auto admission = admission_of(key, later(now_, options_.skew));
    Standing standing;
    if (!admission) {
      admission = book_.admissions_of(key).front();
    } else {
      standing.kind = kind_of(key, *admission);
    }
    standing.admission = *admission;
    standing.certificate = book_.certificate(*admission);
    standing.sponsor = book_.signer_of(*admission);
    standing.since = book_.signed_at(*admission);
    standing.expires = book_.expiry_of(*admission);
    return standing;
  }

  StandingKind kind_of(const IdentityKey& key, const StatementId& admission) {
    const auto since = book_.signed_at(admission);
    if (eviction_since(key, since) || falls_with_subtree(admission)) return StandingKind::evicted;
    for (const auto& id : book_.departures_of(key)) {
      if (!ends(id, admission)) continue;
      return book_.signer_of(id) == key ? StandingKind::left : StandingKind::withdrawn;
    }
    return now_ > later(book_.expiry_of(admission), options_.skew) ? StandingKind::expired : StandingKind::member;
  }

  void count_votes(const IdentityKey& key, Standing& standing) {
    const auto votes = votes_in_order({key, standing.admission});
    if (votes.empty() || standing.kind != StandingKind::member) return;
    const auto members = electorate(now_, key);
    standing.votes = static_cast<std::uint32_t>(valid_votes(votes, votes.size(), members).size());
    standing.votes_needed = static_cast<std::uint32_t>(members.size() / 2 + 1);
  }

  void settle_names(Standings& standings) const {
    const auto span = std::chrono::duration_cast<std::chrono::milliseconds>(options_.at_once).count();
    const auto claim = [&](const IdentityKey& key, const Standing& standing) {
      return std::tuple(standing.since.unix_ms / span, key);
    };
    std::map<SiteName, IdentityKey> holders;
    for (const auto& [key, standing] : standings) {
      if (standing.kind != StandingKind::member) continue;
      const auto [held, fresh] = holders.emplace(standing.certificate.site, key);
      if (!fresh && claim(key, standing) < claim(held->second, standings.at(held->second))) held->second = key;
    }
    for (auto& [key, standing] : standings) {
      if (standing.kind == StandingKind::member && holders.at(standing.certificate.site) != key) {
        standing.kind = StandingKind::name_taken;
      }
    }
  }

  const TrustBook& book_;
  const AdmissionOptions& options_;
  WallTime now_;
  std::vector<IdentityKey> keys_;
  std::map<StatementId, bool> counts_;
  std::vector<StatementId> failed_;               // the certificates that were found not to count, in that order
  std::multimap<IdentityKey, Eviction> evicted_;  // of each site in the order of time
};

}  // namespace

std::string_view to_word(StandingKind kind) {
  switch (kind) {
    case StandingKind::member:
      return "member";
    case StandingKind::expired:
      return "expired";
    case StandingKind::left:
      return "left";
    case StandingKind::withdrawn:
      return "withdrawn";
    case StandingKind::evicted:
      return "evicted";
    case StandingKind::name_taken:
      return "name taken";
    case StandingKind::not_vouched:
      return "not vouched for";
  }
  return "";
}

Standings reckon(const TrustBook& book, const AdmissionOptions& options, WallTime now) {
  return Reckoning(book, options, now).all();
}

}  // namespace hansa
