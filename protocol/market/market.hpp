// Market: whom to ask, whose bid to take.
//
// Problem: every origin decides alone, from digests that are old when they arrive and the same for all. Idea: digests
// only choose whom to ask; a bid, for which the bidder holds the units, says what is true; and what is not taken is
// released at once, also when it comes late. Equal jobs ask together. Jobs that wait at home are asked for again when
// gossip tells of something better, at a limited rate, and move only for a gain that doubles with every move. A host's
// own word that a finished run has left room is followed at once.
//
// Jobs come by place() and get one verdict each while they are fresh: an award, home, a later hour, or nothing now.
// Those that wait at home or for nothing stay filed and may get an award later, until remove() or forget().
//
// Invariants: (1) every bid id that arrives is awarded once or released once; (2) a bid is never awarded after its life
// or to a suspect site; (3) one open call a group of equal jobs; (4) a tick's work is bounded, whatever waits; (5) same
// events and seed, same effects. Contract: docs/contributors/protocol/04-handoff.md, "Where a job waits".
#pragma once

#include <limits>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "hansa/score.hpp"
#include "hansa/types/rng.hpp"
#include "protocol/capacity/capacity_view.hpp"
#include "protocol/effects.hpp"
#include "protocol/market/call.hpp"
#include "protocol/market/explanation.hpp"
#include "protocol/market/options.hpp"
#include "protocol/market/order_book.hpp"
#include "protocol/market/passing_over.hpp"
#include "protocol/market/view.hpp"

namespace hansa {

enum class VerdictKind : std::uint8_t {
  award,    // to `site`, whose bid `bid` is held: the caller awards it, or releases it
  home,     // into this site's own queue; it stays filed here as waiting there, unless it ranks by a figure
  later,    // it waits for the hour of `promise`, and is not filed meanwhile
  nothing,  // nobody has it now; it is asked for again
};

struct Verdict {
  JobId job;
  VerdictKind kind = VerdictKind::nothing;
  SiteName site;
  StoreId store;
  BidId bid;
  HomeOffer promise;         // what its bid said, files included
  bool was_at_home = false;  // it waits in a queue: to be taken back from there before the award
  SharedExplanation explanation;
  std::uint64_t units = 0;  // of an award: counted as taken at its site
};

struct QuoteVerdict {
  QuoteId quote;
  SharedExplanation explanation;
};

class Market {
 public:
  // All that is referred to outlives it.
  Market(SiteName self, MarketOptions options, const Score& score, CapacityView& capacity, MarketView& view, Rng rng);

  // --- What wants a place. Calls leave with ask_for_fresh(), or with the next tick, which is due at once: equal jobs
  // of one step ask together.
  void place(Now now, const PlaceOrder& order);
  // All of this step are placed: a verdict that needs nobody's answer comes in the same step, and so in one commit.
  void ask_for_fresh(Now now, Effects& out);
  // What would be offered for it; nothing is held. The answer comes with take_quotes().
  void quote(Now now, QuoteId id, const Shared<JobRequest>& request, const std::optional<HomeOffer>& home, Effects& out,
             std::vector<HomeOffer> others = {});
  // It wants no place now (started, held, cancelled); what is known of its moves stays.
  void remove(const JobId& job) { book_.erase(job); }
  // It has to wait in a queue. It is asked for with the next tick if gossip already shows room for it elsewhere.
  void look_for_room(Instant now, const JobId& job);
  // It can pay now: the pause after calls in vain is over.
  void end_pause(const JobId& job);
  // It is final.
  void forget(const JobId& job);

  // --- What became of awards, and of the picture.
  void failed(Instant now, const JobId& job, const SiteName& site) { passing_over_.failed(now, job, site); }
  void succeeded(const SiteName& site) { passing_over_.succeeded(site); }
  // CapacityView::learn said that the picture got better somewhere.
  void picture_improved(Instant now);
  // A run of `request` has ended at `site`, which says that an equal one could start in `pool` now.
  void hear_of_room(Instant now, const SiteName& site, const std::string& pool, const JobRequest& request);

  // --- Events.
  void step(Now now, const SiteName& from, const Bid& bid, Effects& out);
  void step(Now now, const SiteName& from, const Decline& decline, Effects& out);
  void tick(Now now, Effects& out);
  std::optional<Instant> deadline() const;

  // --- What was decided, in order.
  std::vector<Verdict> take_verdicts() { return std::exchange(verdicts_, {}); }
  std::vector<QuoteVerdict> take_quotes() { return std::exchange(quotes_, {}); }

  // --- How offers compare.
  Aims aims_of(Now now, const JobRequest& request) const;
  Option home_option(Instant now, const JobRequest& request, const HomeOffer& home, const Aims& aims) const;
  OfferRank total_at_home(Instant now, const JobRequest& request, const HomeOffer& home, const Aims& aims) const;
  // Whether the job would rather wait in `queue` than pay what `offer` asks.
  bool is_too_dear(Instant now, const JobRequest& request, const HomeOffer& offer, const HomeOffer& queue,
                   Aims aims) const;
  // Whether digests show a gap for which the job should leave, although `home` could start it now (packing.hpp).
  bool fits_better_elsewhere(Now now, const JobId& job, const JobRequest& request, const HomeOffer& home) const;
  // The earliest start of the job, if by all digests and `own` it may miss its deadline.
  std::optional<Duration> late_start(Now now, const JobRequest& request, const std::vector<HomeOffer>& own) const;

  // How the last choice for a job that is filed here was made; null when there was none yet.
  SharedExplanation explanation(const JobId& job);
  // The award is not made. Its host may never tell of a bid that it held only for a moment.
  void give_back(Instant now, const Verdict& award, Effects& out);
  void remove_if_changed(const JobId& job, const JobRequest& request) {
    if (const auto* entry = book_.find(job); entry != nullptr && *book_.group(entry->group)->request != request)
      remove(job);
  }
  bool is_filed(const JobId& job) const { return book_.find(job) != nullptr; }
  const OrderBook& orders() const { return book_; }
  std::size_t filed_count() const { return book_.job_count(); }
  std::size_t open_calls() const { return calls_.size(); }

 private:
  static constexpr OfferRank worst_rank{.drawback = Drawback::late, .figure = std::numeric_limits<double>::infinity()};
  static constexpr OfferRank best_rank{.figure = -std::numeric_limits<double>::infinity()};

  // A site that could be asked, as its digest has it.
  struct Candidate {
    Option option;
    Outlook outlook;
    OfferRank total;
    std::size_t data_steps = 0;
    std::size_t pools = 1;  // that fit
    double list_price = 0;  // the lowest among those
    OfferRank at_best{};    // if it bids less than its list price
  };
  struct Survey {
    std::vector<Candidate> candidates;  // by site
    std::vector<ExplainedSite> not_asked;
    std::size_t left_out = 0;
    Aims aims;
  };

  // market_ask.cpp: whom to ask.
  Survey survey(Now now, const JobRequest& request, const std::optional<HomeOffer>& home, const JobId* sole_job) const;
  std::optional<Reason> why_not_asked(Instant now, const CapacityView::Site& site, const JobRequest& request,
                                      const JobId* sole_job) const;
  void set_basis(Instant now, const JobRequest& request, std::vector<Option> offers,
                 const std::optional<HomeOffer>& home, Aims& aims) const;
  void score_candidates(Instant now, const JobRequest& request, const std::optional<HomeOffer>& home,
                        Survey& survey) const;
  std::vector<Outlook> open_outlooks(Instant now, const CapacityView::Site& site, const JobRequest& request) const;
  Duration longest_round_trip(const Candidate& candidate) const;
  void leave_out(Survey& survey, ExplainedSite site) const;
  void keep_best(Survey& survey, std::size_t count, const OfferRank& total_max);
  Call& open_call(Now now, Call call, Survey survey, Effects& out);
  AskedSite ask(const Candidate& candidate, std::uint64_t count);
  Duration transfer_time(const JobRequest& request, const LinkFacts& link) const;
  // The least time that both sites' caps allow for the job's inputs, and for the volumes that the bidder lacks.
  Duration time_under_caps(Now now, const SiteName& site, const JobRequest& request, const Bid* bid = nullptr) const;

  // market_scan.cpp: when to ask, and for which of the waiting jobs.
  void scan_waiting(Now now, Effects& out);
  bool is_scan_of_use(Instant now) const;
  std::vector<const CapacityView::Site*> sites_with_room() const;
  void ask_for_lighter(Now now, const OrderGroup& group, Effects& out);
  bool may_ask(Instant now, const OrderGroup& group) const;
  bool has_news(Instant now, const OrderGroup& group) const;
  bool has_heard_of_room(Instant now, const OrderGroup& group) const;
  bool shows_room(Instant now, const OrderGroup& group, const CapacityView::Site& site) const;
  void keep_those_with_room(Instant now, const OrderGroup& group, Survey& survey) const;
  void keep_enough(Survey& survey, std::size_t jobs, std::size_t spare) const;
  void ask_for(Now now, OrderGroup& group, Effects& out);
  void stay(Now now, OrderGroup& group, Call call, Survey found);
  std::vector<JobId> who_could_gain(Instant now, const OrderGroup& group, const Survey& survey, OfferRank& total_max);
  OrderLine::const_iterator first_to_gain(Instant now, const OrderGroup& group, const Survey& survey,
                                          const OfferRank& best_total);
  void retry_later(Instant now, OrderGroup& group);
  void retry_by(Instant at, OrderGroup& group);
  OrderGroup* next_to_look_at(Instant now, bool visits_all);
  void settle_fresh(OrderGroup& group, const SharedExplanation& explanation, const std::set<JobId>& but);
  double margin_seconds(const JobId& job) const;
  std::optional<OfferRank> home_total(Instant now, const OrderGroup& group, const JobId& job, const Aims& aims);

  // market_choose.cpp: whose bid to take.
  struct Standing {
    const AskedSite* asked = nullptr;  // null: this site offers `own`
    const HomeOffer* own = nullptr;
    Option option;
    ScoreCard card;
    OfferRank total;
    std::size_t used = 0;      // jobs that took it
    bool passed_over = false;  // by a job that its site has failed

    const std::string& pool() const { return asked ? asked->bid->pool : own->pool; }
    double share() const { return asked ? asked->share : own->share; }
  };
  struct Taken {
    JobId job;
    const Standing* of = nullptr;
    BidId bid;
    Duration behind{0};  // the jobs that took the same offer before it
  };
  void close(Now now, CallId id, Effects& out);
  void explain_again(const Call& call, const OrderGroup& group);
  void note_calls_in_vain(Instant now, const Call& call, OrderGroup& group);
  bool is_overtaken(const Call& call, const AskedSite& asked) const;
  std::vector<Standing> standings(Instant now, Call& call) const;
  Standing* best_for(Instant now, const JobId& job, bool only_at_once, std::vector<Standing>& standings) const;
  std::vector<Taken> choose(Instant now, const Call& call, const OrderGroup& group, std::vector<Standing>& bids);
  static HomeOffer promise_of(Instant now, const Taken& taken);
  Verdict verdict_on(Instant now, const Taken& taken, const OrderGroup& group);
  void decide(Instant now, const Call& call, OrderGroup& group, const std::vector<Taken>& awards);
  void release_unused(const Call& call, const std::vector<Standing>& standings, Effects& out);
  void finish_quote(Now now, Call& call);

  // market_compare.cpp: jobs that rank by cost or CO2, and are in no queue yet.
  static void compare_all(Call& call);
  void ask_everybody(Now now, OrderGroup& group, Call call, Survey found, Effects& out);
  std::vector<Taken> choose_by_figure(Instant now, const Call& call, std::vector<Standing>& offers);
  std::optional<Taken> take_best(Instant now, const Call& call, const JobId& job, std::vector<Standing>& offers);
  std::optional<OfferRank> rank_after(Duration behind, const Call& call, const JobId& job, const Standing& offer) const;
  void plan(const Taken& taken, const JobRequest& request);
  void drop_plan(const JobId& job);

  // market_explain.cpp: how a choice was made.
  Reason how_of(Instant now, const Call& call, const std::vector<Standing>& bids) const;
  static Reason how_by_figure(const Call& call, const Standing& best);
  SharedExplanation explain(Now now, const Call& call, const std::vector<Standing>& standings, Reason how) const;
  ExplainedSite explain_home(Instant now, const Call& call, const HomeOffer& home) const;
  static ExplainedSite explain_asked(const Call& call, const AskedSite& asked, const std::vector<Standing>& standings,
                                     bool closed_early);

  SiteName self_;
  MarketOptions options_;
  const Score& score_;
  CapacityView& capacity_;
  MarketView& view_;
  Rng rng_;
  OrderBook book_;
  PassingOver passing_over_;
  std::map<JobId, std::uint32_t> awards_;  // how often a job was awarded away
  std::map<CallId, Call> calls_;
  std::set<std::pair<Instant, CallId>> calls_by_end_;
  CallId last_call_;
  std::map<SiteName, CallId> queued_at_;  // the last call that had left when a job was sent to wait there
  std::uint64_t news_ = 0;                // counts improvements of the picture
  std::size_t groups_to_visit_ = 0;       // left of this scan over the waiting
  OrderBook::Turn scan_at_{Instant::min(), 0};
  std::set<std::pair<Instant, GroupId>> retries_;  // after calls that left somebody waiting
  Instant scan_next_ = Instant::min();
  std::optional<Instant> look_again_at_;
  using SitePool = std::pair<SiteName, std::string>;
  std::map<JobId, std::pair<SitePool, Duration>> plans_;  // jobs that wait for a later hour, and their work there
  std::map<SitePool, Duration> planned_;                  // how long that work keeps the whole pool busy
  std::vector<Verdict> verdicts_;
  std::vector<QuoteVerdict> quotes_;
};

}  // namespace hansa
