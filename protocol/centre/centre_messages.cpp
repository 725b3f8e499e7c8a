// Centre: the messages of the market and the handoff. Names are hidden here, before Transit passes a message on.
//
// The centre denies a run without a passage only when every site that could have the run has been heard.
#include "protocol/centre/centre.hpp"
#include "protocol/handoff/rules.hpp"

namespace hansa {

void Centre::step(Now now, const SiteName& from, const CallForBids& message, Effects& out) {
  // A caller that asks in vain waits for the next digest.
  if (message.hold) (outer_.knows(from) ? for_outside_ : for_members_).publisher().repeat_soon();
  broker_.step(now, from, message, out);
}

bool Centre::step(Now now, const SiteName& from, const Bid& message, Effects& out) {
  return broker_.step(now, from, message, out);
}

bool Centre::step(Now now, const SiteName& from, const Decline& message, Effects& out) {
  return broker_.step(now, from, message, out);
}

void Centre::step(Now, const SiteName& from, const Release& message, Effects& out) {
  for (const auto& bid : message.bids) broker_.release(from, bid, out);
}

// --- From origins ---------------------------------------------------------------------------------------------------

void Centre::step(Now now, const SiteName& from, const AwardTask& task, Effects& out) {
  const auto refuse = [&](DeclineReason reason, const char* text) {
    out.send_durable.push_back({from, Refused{.run = task.run, .reason = reason, .text = text}});
  };
  const bool is_live = broker_.is_live(task.bid, from);
  if (const auto* known = transit_.find(task.run)) {
    if (known->origin != from) return;
    broker_.release(from, task.bid, out);
    // A live bid shows that an origin with an older journal uses the epoch again (H46).
    if (!is_live || (!known->is_over() && known->request == summary_of(task.request)))
      return pass_award_on(*known, task, out);
    return refuse(DeclineReason::policy, "this site already had another run with that number");
  }
  if (!is_live) return knows_runs_of(from) ? refuse(DeclineReason::too_busy, "the bid is no longer valid") : void();
  if (const auto closed = of_.condition.closed_to_guests()) {
    broker_.release(from, task.bid, out);
    return refuse(*closed, "");
  }
  const auto offer = broker_.take(from, task, out);
  if (!offer) return refuse(DeclineReason::policy, "the award differs from the bid, or exceeds the credit limit");
  open_passage(now, from, task, *offer, out);
  pass_award_on(*transit_.find(task.run), task, out);
  for (auto* summary : {&for_members_, &for_outside_}) summary->publisher().repeat_soon();
}

void Centre::pass_award_on(const Passage& passage, const AwardTask& task, Effects& out) const {
  auto passed = task;
  passed.request = pseudonyms_.passed_on(*task.request, passage.origin_key, neighbours_.region_of(passage.origin));
  // The origin serves its system to the centre, so a host that knew the volumes' hashes could fetch them.
  if (!passage.gets_system) passed.request.edit().system = {};
  if (rule(Rule::award_carries_its_passage))
    passed.request.edit().route.edit().passage = of_.signatures.seal(encode(as_awarded(passage)));
  passed.payload = without_addresses(task.payload);
  passed.share = ShareClaim{.user = task.share->user, .budget = {}, .of_budget = {}};
  transit_.award(passage, std::move(passed), out);
}

void Centre::step(Now now, const SiteName& from, const Revoke& message, Effects& out) {
  if (transit_.step(now, from, message, out) && rule(Rule::centre_denies_no_passage)) return;
  broker_.release(from, message.bid, out);
  if (knows_runs_of(from)) out.send_durable.push_back({from, Revoked{.run = message.run}});
}

// The origin has counted the run's room as free, perhaps after the latest sums had reached it. So new sums must follow.
void Centre::step(Now now, const SiteName& from, const FinishedAck& message, Effects& out) {
  for (auto* summary : {&for_members_, &for_outside_}) summary->publisher().repeat_soon();
  transit_.step(now, from, message, out);
}

// --- From hosts -----------------------------------------------------------------------------------------------------

void Centre::step(Now now, const SiteName& from, const Accepted& message, Effects& out) {
  if (!message.spared_by.is_zero() && of_.stores.of(from) != message.spared_by) return;
  if (transit_.step(now, from, message, out)) return broker_.host_succeeded(from);
  if (may_deny_to_host(from))
    out.send_durable.push_back({from, Revoke{.run = message.run, .bid = {}, .mode = RevokeMode::if_not_started}});
}

void Centre::step(Now now, const SiteName& from, const Refused& message, Effects& out) {
  auto passed = message;
  passed.text = neighbours_.names_beside(from).text(message.text);
  broker_.host_failed(now.instant, from);
  transit_.step(now, from, passed, out);
}

void Centre::step(Now now, const SiteName& from, const Progress& message, Effects& out) {
  const auto hidden = neighbours_.names_beside(from);
  auto passed = message;
  passed.batch_reason = hidden.text(message.batch_reason);
  if (auto* checkpoint = passed.checkpoint.if_set()) checkpoint->problem = hidden.stated(checkpoint->problem);
  transit_.step(now, from, passed, out);
}

void Centre::step(Now now, const SiteName& from, const Finished& message, Effects& out) {
  const auto* passage = transit_.find_at_host(message.run);
  if (passage != nullptr && passage->host == from && !passage->is_over()) {
    if (!message.pool_with_room.empty()) {
      neighbours_.capacity(neighbours_.side_of(from))
          .learn_of_room(now.instant, from, message.pool_with_room, passage->request->resources);
    }
    for (auto* summary : {&for_members_, &for_outside_}) summary->publisher().repeat_soon();
  }
  auto passed = message;
  passed.outcome = neighbours_.names_beside(from).outcome(message.outcome);
  if (!transit_.step(now, from, passed, out) && may_deny_to_host(from))
    out.send_durable.push_back({from, FinishedAck{.run = message.run}});
}

void Centre::step(Now now, const SiteName& from, const Return& message, Effects& out) {
  const auto* passage = transit_.find_at_host(message.run);
  if (passage != nullptr && !passage->is_over() && message.reason != ReturnReason::drained)
    broker_.host_failed(now.instant, from);
  auto passed = message;
  passed.text = neighbours_.names_beside(from).stated(message.text);
  if (!transit_.step(now, from, passed, out) && may_deny_to_host(from))
    out.send_durable.push_back({from, ReturnAck{.run = message.run}});
}

// --- After a centre's restore ---------------------------------------------------------------------------------------

void Centre::step(Now, const SiteName& from, const AskPassages& message, Effects& out) const {
  auto told = tell_passages(transit_, from, message, search_.links_known_for(from));
  told.store = store_;
  out.send_durable.push_back({from, std::move(told)});
}

void Centre::step(Now now, const SiteName& from, const PassagesTold& message, Effects& out) {
  if (of_.stores.of(from) != message.store) return;  // it is of a former store of the host, or that is not known yet
  for (auto& passage : search_.step(now, from, message, out)) {
    const auto run = passage.run;
    if (transit_.find(run) != nullptr) continue;
    passage.host_store = message.store;
    transit_.open(now, std::move(passage), out);
    charges_.opened(now, *transit_.find(run), out);
  }
}

}  // namespace hansa
