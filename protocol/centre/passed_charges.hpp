// PassedCharges: a centre buys each run from its host and sells it to its origin, in the lists that any two sites keep.
//
// Invariants: (1) the host's charge for a run becomes exactly one charge to the origin, in the same commit; after a
// restore, once the origin has returned its lists; (2) each correction follows in proportion; (3) a run counts against
// its origin's credit until it is charged. Contract: docs/contributors/protocol/11-centres.md.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "protocol/billing/billing.hpp"
#include "protocol/centre/passage_search.hpp"
#include "protocol/centre/pseudonyms.hpp"

namespace hansa {

class PassedCharges final : public billing::PassedRuns {
 public:
  // The arguments must outlive this object.
  PassedCharges(Billing& books, Transit& transit, const PassageSearch& search, const Neighbours& neighbours,
                const Pseudonyms& pseudonyms)
      : books_(books), transit_(transit), search_(search), neighbours_(neighbours), pseudonyms_(pseudonyms) {}
  // Call it after Billing and Transit are restored.
  void restore(Now now, const billing::Documents& documents);

  // The centre's signed agreement with the passage's host.
  Agreement sign(Now now, const Passage& passage, const Terms& terms) const;
  // Call it for each passage that is new or has returned.
  void opened(Now now, const Passage& passage, Effects& out);
  // Passes on what hosts have charged in this step. Call it before Billing::complete().
  void follow(Now now, Effects& out);

  bool may_be_charged(const SiteName& origin, const RunKey& run) const override;
  std::optional<std::vector<OpenRun>> open_of_former_stores(const SiteName& origin,
                                                            const StoreId& current) const override;
  Amount most_of_open_runs(const SiteName& origin) const override;

 private:
  billing::Reservation reservation_of(const Passage& passage) const;
  void await_charge(Now now, const Passage& passage);
  // These two return false if they have to wait for the origin's lists.
  bool settle(Now now, const Passage& passage, Effects& out);
  bool pass_corrections_on(Now now, const RunKey& run_at_host, Effects& out);
  std::vector<ChargeRow> lines_sold(const RunKey& run_at_host) const;

  Billing& books_;
  Transit& transit_;
  const PassageSearch& search_;
  const Neighbours& neighbours_;
  const Pseudonyms& pseudonyms_;
  std::map<SiteName, Amount> open_amounts_;
  // Runs as their hosts name them: those whose host has said its last word, and those with a new correction.
  std::set<RunKey> to_settle_;
  std::set<RunKey> corrected_;
  Instant next_retry_{};
};

}  // namespace hansa
