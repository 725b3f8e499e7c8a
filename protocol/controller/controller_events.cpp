// Controller: whom each event concerns.
#include "messages/health.hpp"
#include "messages/link_causes.hpp"
#include "protocol/billing/billing.hpp"
#include "protocol/centre/centre.hpp"
#include "protocol/controller/controller.hpp"
#include "protocol/controller/hosting/guest_return.hpp"

namespace hansa {
namespace {

// The site speaks, but its Hello was lost. It is asked at each probe: an empty view makes it send its own record.
bool confirms_store(const SiteName& site, const Message& message, const StoreId& store, Effects& out) {
  if (std::holds_alternative<Probe>(message) || std::holds_alternative<ProbeAck>(message))
    out.send.push_back({site, PushPull{}});
  const auto* answer = std::get_if<PushPullAnswer>(&message);
  return answer != nullptr && std::ranges::any_of(answer->gossip.records, [&](const auto& record) {
           return record->value.site == site && record->value.store == store;
         });
}

}  // namespace

void Controller::step(Now now, const SiteName& from, const Message& message, Effects& out) {
  if (!condition_.ready) return;  // it will be sent again
  const Tally::Watch watch(tally_, out);
  tally_.heard(from, message);
  if (screen(now, from, message, out)) return settle(now, out, true);
  if (trust_.peers.is_doubted(from) || trust_.causes.is_set_aside(from)) {
    if (trust_.admissions) trust_.admissions->hear_doubted(now, from, message, out);
    return settle(now, out);
  }
  meet_sponsor(from, message, out);
  if (const auto greeting = daemons_.take_greeting(now, from)) on(now, from, *greeting, out);
  if (daemons_.hears(now, from, message, out)) {
    if (marks_.is_in_doubt() && postpone(from, message)) return;
    deliver(now, from, message, out);
    if (const auto store = membership_.links().contains(from) ? stores_.take_awaited(from) : std::nullopt) {
      confirms_store(from, message, *store, out) ? store_believed(now, from, *store, out) : stores_.await_word(from);
    }
  } else if (const auto* ask = std::get_if<AskCustody>(&message); ask && !trust_.peers.is_outer(from)) {
    refuse_second_daemon(now, from, *ask, out);
  } else if (const auto* report = std::get_if<CustodyReport>(&message); report && marks_.is_behind(report->mark)) {
    marks_.hear(now, from, report->mark, out);  // this site's own signature, whoever shows it
  }
  settle(now, out, std::holds_alternative<GossipPush>(message));
}

void Controller::on(Now now, const SiteName& from, const Hello& m, Effects& out) {
  if (centre_) centre_->greeted(from);
  if (trust_.peers.is_outer(from)) return outer_greeted(now, from, m, out);
  membership_.step(now, from, m, out);
  if (m.record.value.site != from || !membership_.find(from)) return;
  const auto& store = m.record.value.store;
  // A greeting that a record of the site's next store has overtaken must not bring the former store back. If the site
  // really has that store again, it refutes the record.
  const auto newest = membership_.find(from)->record->value.store;
  const bool may_be_late = newest != store && stores_.of(from) == newest && stores_.knows(from, store);
  if (!may_be_late && stores_.said(from, store, out)) store_believed(now, from, store, out);
  journal_.greeted(from, m.daemon);
  journal_.ask(from, out);
  restored_.greeted(from);
  billing_->sync.greeted(now, from);
}
void Controller::on(Now now, const SiteName& from, const Probe& m, Effects& out) {
  membership_.step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const ProbeAck& m, Effects& out) {
  membership_.step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const IndirectProbe& m, Effects& out) {
  membership_.step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const ProbeNack& m, Effects& out) {
  membership_.step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const PushPull& m, Effects& out) {
  membership_.step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const PushPullAnswer& m, Effects& out) {
  membership_.step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const GossipPush& m, Effects& out) {
  membership_.step(now, from, m, out);
}

void Controller::on(Now now, const SiteName& from, const TrustSummary& m, Effects& out) {
  if (trust_.admissions) trust_.admissions->step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const TrustNews& m, Effects& out) {
  if (!m.retired_key.is_zero() && m.retired_key == options_.transport_key) {
    out.events.push_back({.kind = "transport_key_retired",
                          .at = now.wall,
                          .site = from,
                          .text = "this site had replaced the transport key that it has now"});
  }
  if (trust_.admissions) trust_.admissions->step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const AskRenewal& m, Effects& out) {
  if (trust_.admissions) trust_.admissions->step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const Inquiry& m, Effects& out) {
  packet_checks_.step(now, from, m);
  follow_files_links(now, out);
  trust_.checks.step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const InquiryAnswer& m, Effects& out) {
  packet_checks_.step(now, from, m, out);
  follow_files_links(now, out);
  trust_.checks.step(now, from, m, out);
}

void Controller::on(Now now, const SiteName& from, const KeepCopies& m, Effects& out) {
  const auto store = stores_.of(from);
  if (!store) return;
  if (m.mark.empty()) return shelf_.step(now, from, *store, m, out);
  const auto marked = JournalMarks::store_of(m.mark);
  if (marked && stores_.has_had(from, *marked)) marks_.keep(*marked, m.mark, out);
}
void Controller::on(Now now, const SiteName& from, const CopiesKept& m, Effects&) {
  copies_.copier().step(now, from, m);
}

void Controller::on(Now now, const SiteName& from, const AskCustody& m, Effects& out) {
  if (m.origin == from && m.whole && centre_ && !centre_->knows_runs_of(from)) return;  // it will ask again
  if (m.origin == from && !m.whole) marks_.renew(now, from, out);
  if (m.origin == from) return journal_.step(now, from, m, daemons_, out);
  custody_.step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const CustodyReport& m, Effects& out) {
  if (m.origin == options_.site) return hear_of_own_jobs(now, from, m, out);
  custody_.step(now, from, m, out);
}

// A peer that knows more of this store than its journal, or another daemon of it, shows that the journal is a copy.
void Controller::hear_of_own_jobs(Now now, const SiteName& from, const CustodyReport& m, Effects& out) {
  // An answer waits for its sender's disk, and meanwhile another daemon of this site may take the connection (H52).
  // A peer that has missed this daemon's Hello names the former daemon, and what it says of jobs still holds.
  const bool is_for_another = !m.addressee.is_zero() && m.addressee != parts_.daemon;
  if (is_for_another && m.other_daemon) return;
  if (m.kept_for == Duration{0} && options_.copier.holders > 0) marks_.hear(now, from, m.mark, out);
  if (marks_.is_outdated()) return;
  if (m.agreed && !m.more) marks_.renew(now, from, out);
  if (m.agreed && m.last_copy.store == store_) copies_.copier().has_older_copies(now, from);
  const auto last = origin_.last_number();
  journal_.step(now, from, m, out);
  if (m.other_daemon && !m.agreed) note_cut(now, from, ReasonCode::link_awaits_original, out);
  const bool is_copy = origin_.last_number() > last || (m.other_daemon && !m.agreed);
  if (is_copy) restored_.suspect(out);
  if (!is_for_another && !restored_.copied_from().is_zero()) takeover_.hear(now, from, m, out);
  restored_.step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const AskPayload& m, Effects& out) {
  custody_.step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const PayloadTold& m, Effects& out) {
  reruns_.step(now, from, m, out);
}

// Only a job's origin awards it: the id names the origin's store, or a centre's alias of it, and each belongs to one
// site.
bool Controller::may_award(const SiteName& from, const AwardTask& task) const {
  if (!task.request->route->exists()) return stores_.of(from) == task.run.job.store;
  const auto* identity = trust_.peers.identity_of(from);
  return identity != nullptr && is_alias_by(task.run.job.store, *identity);
}

void Controller::on(Now now, const SiteName& from, const Award& m, Effects& out) {
  for (const auto& task : m.tasks) {
    if (!may_award(from, task)) continue;
    if (centre_ && host_.find(task.run) == nullptr) {
      centre_->step(now, from, task, out);
      continue;
    }
    if (journal_.refuse_used_epoch(from, task, out)) continue;
    const bool known = host_.find(task.run) != nullptr;
    take_award(now, from, task, out);
    if (!known) policy_.note_award(from, task, host_.find(task.run) != nullptr, out);
  }
}
void Controller::on(Now now, const SiteName& from, const Release& m, Effects&) {
  if (bids_.has_turned_away(now.instant)) publisher_.repeat_if_room();
  host_.step(now, from, m);
}
void Controller::on(Now now, const SiteName& from, const Confirm& m, Effects& out) {
  if (m.anew && !billing_->can_charge_spared(m.run)) return;  // the host asks again
  host_.step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const Revoke& m, Effects& out) {
  host_.step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const Renewed& m, Effects& out) {
  host_.step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const FinishedAck& m, Effects& out) {
  host_.step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const ReturnAck& m, Effects& out) {
  host_.step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const OutputsAck& m, Effects& out) {
  const auto* run = parts_.abilities.spares_runs ? host_.find(m.run) : nullptr;
  if (run && run->record.origin == from && run->record.outputs_kept)
    out.backend.emplace_back(ForgetRun{.run = m.run, .only_note = true});
  host_.step(now, from, m, out);
}

void Controller::on(Now now, const SiteName& from, const Accepted& m, Effects& out) {
  if (!m.spared_by.is_zero() && (stores_.of(from) != m.spared_by || restored_.is_undecided(m.run))) return;
  origin_.run_seen(now, from, m.run, out);
  placement_.market.succeeded(from);
  origin_.step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const Refused& m, Effects& out) {
  billing_->hear_revoked(from, m.run, out);
  promises_.hear(now, from, m);
  placement_.placer.not_kept(now, from, m.run);
  origin_.step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const Progress& m, Effects& out) {
  if (hears_of_hidden_host(now, from, m)) return;
  origin_.run_seen(now, from, m.run, out);
  promises_.hear(now, from, m);
  if (m.expected_start > Duration{0} && promises_.waiting(now.instant, m.run.job)) origin_.look_again(m.run.job);
  origin_.step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const Finished& m, Effects& out) {
  if (restored_.is_undecided(m.run)) return;  // it comes again
  const auto* job = origin_.find(m.run.job);
  const auto* host = job ? host_of(job->record.state) : nullptr;
  if (host && *host == from && job->record.epoch == m.run.epoch) {
    placement_.models.learn(*job->record.request, from, m.outcome);
    if (!m.pool_with_room.empty())
      placement_.market.hear_of_room(now.instant, from, m.pool_with_room, *job->record.request);
  }
  billing_->hear(now, from, m, out);
  origin_.run_seen(now, from, m.run, out);
  promises_.hear(now, from, m);
  origin_.step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const Revoked& m, Effects& out) {
  billing_->hear_revoked(from, m.run, out);
  origin_.step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const Return& m, Effects& out) {
  billing_->hear(now, from, m, out);
  // A drained site says so in its digest; nothing is held against it.
  promises_.hear(now, from, m);
  if (m.reason != ReturnReason::drained) placement_.placer.not_kept(now, from, m.run);
  origin_.step(now, from, m, out);
}
void Controller::on(Now now, const SiteName& from, const Renew& m, Effects& out) {
  origin_.step(now, from, m, out);
}

void Controller::on(Now now, const SiteName& from, const CallForBids& m, Effects& out) {
  if (m.hold) publisher_.repeat_soon();  // who asks in vain waits for the next digest
  bids_.step(now, from, m, condition_, out);
}
// A bid may be the first word of a host's new store. Unless the former one is noted as gone, an old record could bring
// it back after a restart, and the runs that this bid leads to would be revoked.
void Controller::on(Now now, const SiteName& from, const Bid& m, Effects& out) {
  if (!stores_.has_had(from, m.store) && stores_.said(from, m.store, out)) store_believed(now, from, m.store, out);
  if (centre_ && centre_->step(now, from, m, out)) return;
  placement_.market.step(now, from, m, out);
  waiting_.count_soon(now.instant);  // the price may leave a job waiting for money, or for a better hour
}

void Controller::on(Now now, const SiteName& from, const Decline& m, Effects& out) {
  if (centre_ && centre_->step(now, from, m, out)) return;
  placement_.market.step(now, from, m, out);
}

void Controller::step(Now now, const BackendEvent& event, Effects& out) {
  if (is_read_only()) return;
  health_.hear(event);
  if (const auto* trial = std::get_if<JobTried>(&event)) condition_.trial = trial->verdict;
  if (marks_.is_in_doubt() && !std::holds_alternative<StrayRunsStopped>(event) &&
      !std::holds_alternative<FencedOut>(event)) {
    postponed_.emplace_back([this, event](Now then, Effects& later) {
      std::visit([&](const auto& content) { hear_backend(then, content, later); }, event);
    });
    return;
  }
  const Tally::Watch watch(tally_, out);
  std::visit([&](const auto& content) { hear_backend(now, content, out); }, event);
  settle(now, out);
}

void Controller::hear_backend(Now now, const RunFound& event, Effects& out) {
  host_.step(now, event, out);
  restored_.step(event);
}

// A batch system that does not answer takes nothing new in; what is accepted waits, or goes home when it waits too
// long. When it answers, guests that none of its nodes could ever run any more (they were drained) go home.
void Controller::hear_backend(Now now, const LoadReported& load, Effects& out) {
  const bool was_open = condition_.backend_problem.empty();
  condition_.backend_problem = load.problem;
  if (!load.problem.empty()) {
    if (load.given_up) return_stuck_guests(now, options_.site, load.problem, host_, *parts_.planner, out);
    return;
  }
  condition_.backend_warnings = load.warnings;
  const bool offers_else = load.offer && *load.offer != LoadReported::Offer{planner_.pools(), parts_.abilities.labels};
  parts_.planner->learn(load, now.instant);
  if (offers_else) follow_offer(now, *load.offer);
  host_.step(now, load, out);
  reclaimer_.learn(now, load, out);
  const auto closed_before = std::exchange(condition_.closed_pools, ClosedPools(load));
  return_stuck_guests(now, options_.site, {}, host_, *parts_.planner, out);
  if (closed_before != condition_.closed_pools) {
    for (const auto& [key, run] : host_.runs()) {
      if (Host::waits(run) && run.record.origin != options_.site) host_.say_progress(now, run, out);
    }
  }
  const bool access_changed = policy_.learn(load.access);
  if (access_changed) queue_.put_waiting(now);
  if (!was_open || access_changed || closed_before != condition_.closed_pools) placement_.placer.look_again_at_all();
  placement_.placer.load_changed(now);
}

// Bids were for the earlier pools: an award for one of them is refused, and its origin asks again.
void Controller::follow_offer(Now now, const LoadReported::Offer& offer) {
  for (const auto& label : std::exchange(parts_.abilities.labels, offer.labels)) std::erase(options_.labels, label);
  options_.labels.insert(options_.labels.end(), offer.labels.begin(), offer.labels.end());
  condition_.unpriced_pools = policy_.unpriced_pools();
  settle_sandbox_label();
  publisher_ = DigestPublisher(planner_.pools(), options_.publisher);
  host_.bidder().expire(end_of_time);
  queue_.put_waiting(now);
  membership_.set_own_record(own_record());
  placement_.placer.look_again_at_all();
}

void Controller::hear_backend(Now now, const JobTried& trial, Effects& out) {
  if (trial.verdict.code == ReasonCode::trial_running) return;
  if (condition_.has_failed_trial())
    return return_stuck_guests(now, options_.site, "its trial job failed", host_, *parts_.planner, out);
  placement_.placer.look_again_at_all();
}

// Nothing of an older store runs any more: this site may announce itself.
void Controller::open_to_peers(Now now, Effects& out) {
  if (condition_.ready) return;
  condition_.ready = true;
  membership_.start(now, out);
}

void Controller::step(Now now, const StagingEvent& event, Effects& out) {
  if (is_read_only()) return;
  if (marks_.is_in_doubt()) {
    postponed_.emplace_back([this, event](Now then, Effects& later) { hear_staging(then, event, later); });
    return;
  }
  const Tally::Watch watch(tally_, out);
  hear_staging(now, event, out);
  settle(now, out);
}

void Controller::hear_staging(Now now, const StagingEvent& event, Effects& out) {
  placement_.speeds.hear(now, event);
  if (const auto* made = std::get_if<CheckpointMade>(&event); made && made->state.exists()) {
    billing_->metering.checkpoint_made(now, made->run, out);
    reclaimer_.checkpoint_made(now, made->run, out);
  }
  if (const auto* home = std::get_if<OutputsHome>(&event)) {
    origin_.step(now, *home, out);
    custody_.result_home(now, *home, out);
  } else if (const auto* checkpoint = std::get_if<CheckpointHome>(&event)) {
    origin_.step(now, *checkpoint, out);
  } else if (const auto* folder = std::get_if<FolderRead>(&event)) {
    origin_.step(now, *folder, out);
  } else if (const auto* workspace = std::get_if<WorkspaceOpened>(&event)) {
    origin_.step(now, *workspace, out);
  } else if (const auto* checked = std::get_if<MissesChecked>(&event)) {
    const auto id = origin_.resolve(checked->run.job.number, checked->run.job.task);
    origin_.step(now, *checked, id && !placement_.eligibility.why_not_here(*origin_.find(*id)->record.request), out);
  } else if (const auto* progress = std::get_if<CheckpointProgress>(&event)) {
    origin_.step(now, *progress, out);
  } else {
    std::visit(
        [&](const auto& content) {
          if constexpr (requires { host_.step(now, content, out); }) host_.step(now, content, out);
        },
        event);
  }
}

void Controller::hear_membership(Now now, Effects& out) {
  const auto events = membership_.take_events();
  for (const auto& event : events) {
    std::visit([&](const auto& content) { heard(now, content, out); }, event);
    if (std::holds_alternative<MemberChanged>(event)) copies_.review_soon();
  }
}

void Controller::heard(Now now, const MemberChanged& event, Effects& out) {
  if (membership_.find(event.site) == nullptr) capacity_.forget(event.site);  // it is no peer any more
  // A site that went politely is given nothing new either; what it runs, it runs on.
  if (event.state != MemberState::alive)
    when_sure(now, out, [this, event](Now then, Effects& effects) { origin_.host_suspect(then, event.site, effects); });
  if (event.state == MemberState::alive) {
    origin_.host_reachable(now, event.site);
    placement_.market.picture_improved(now.instant);
  }
  out.events.push_back({.kind = "site_" + std::string(to_word(event.state)), .at = now.wall, .site = event.site});
}

void Controller::heard(Now now, const RecordLearned& event, Effects& out) {
  const auto& member = *membership_.find(event.site);
  const auto& record = member.record->value;
  capacity_.learn(record);
  if (centre_) centre_->record_learned();
  waiting_.count_soon(now.instant);
  // A record with other prices voids the digest in the view, and no new digest follows it.
  if (member.digest && member.digest->value.incarnation == record.incarnation) {
    capacity_.learn(member.digest_at, member.digest->value);
  }
  trust_.peers.record_learned(now, event.site, out);
  if (event.store_changed) copies_.copier().store_lost(event.site);
  copies_.review_soon();
  if (stores_.recorded(event.site, record.store, out)) stores_.await_word(event.site);
  billing_->sync.greeted(now, event.site);  // its Hello may not have been heard
}

// Also when it did not change in this daemon's life: it may have while this daemon was away.
void Controller::store_believed(Now now, const SiteName& site, const StoreId& store, Effects& out) {
  when_sure(now, out, [this, site, store](Now then, Effects& effects) {
    if (stores_.of(site) != store) return;  // outdated while it was postponed
    origin_.host_store_changed(then, site, store, effects);
    host_.origin_store_changed(then, site, store, effects);
    if (centre_) centre_->transit().host_store_believed(then, site, store, effects);
  });
}

void Controller::heard(Now now, const DigestLearned& event, Effects&) {
  const auto* member = membership_.find(event.site);
  if (member && member->digest && capacity_.learn(now.instant, member->digest->value)) {
    placement_.market.picture_improved(now.instant);
  }
}

// An award can't reach a host that only others reach, so its job is placed anew.
void Controller::heard(Now now, const LinkChanged& event, Effects& out) {
  if (!event.is_missing) return placement_.market.picture_improved(now.instant);
  when_sure(now, out, [this, event](Now then, Effects& effects) { origin_.host_suspect(then, event.site, effects); });
}

// An isolated site suspects nobody: nothing else tells that its only peer died.
void Controller::heard(Now now, const IsolationChanged& event, Effects& out) {
  out.events.push_back({.kind = event.isolated ? "isolation_began" : "isolation_ended",
                        .at = now.wall,
                        .site = options_.site,
                        .text = event.isolated ? "no other site answers: they are down, or this site is cut off" : ""});
}

void Controller::heard(Now now, const PeerMisbehaved& event, Effects& out) {
  out.cut_off.push_back(event.site);
  note_cut(now, event.site, ReasonCode::link_false_signatures, out);
}

}  // namespace hansa
