#include "protocol/controller/controller.hpp"

#include <algorithm>

#include "protocol/billing/billing.hpp"
#include "protocol/billing/rental_host.hpp"
#include "protocol/centre/centre.hpp"
#include "protocol/controller/hosting/guest_return.hpp"

namespace hansa {
namespace {

std::uint64_t fact(const StoredState& stored, const std::string& name) {
  const auto found = stored.facts.find(name);
  return found == stored.facts.end() ? 0 : found->second;
}

ControllerParts with_maintenance(ControllerParts parts) {
  parts.planner = std::make_unique<MaintenancePlanner>(std::make_unique<RentalPlanner>(std::move(parts.planner)));
  return parts;
}

}  // namespace

Controller::Controller(ControllerOptions options, ControllerParts parts, const StoredState& stored)
    : options_(std::move(options)),
      parts_(with_maintenance(std::move(parts))),
      planner_(static_cast<MaintenancePlanner&>(*parts_.planner)),
      store_(stored.store),
      origin_(options_.site, stored.store, options_.origin),
      host_(options_.site, parts_.daemon, parts_.boot, options_.host),
      shelf_(options_.shelf),
      custodian_(options_.custodian),
      membership_(options_.site, options_.membership, *parts_.signatures, Rng{parts_.seed},
                  Incarnation{fact(stored, Membership::incarnation_fact) + 1}),
      publisher_(parts_.planner->pools(), options_.publisher),
      promises_(options_.site, options_.promises, options_.reputation, options_.keep_reputation_every, origin_),
      trust_(options_, *parts_.signatures, parts_.admits_sites, Rng{parts_.seed + 1}, membership_.links(),
             promises_.reputation(), *parts_.ids, membership_, for_trust()),
      marks_(stored, parts_.daemon, *parts_.signatures),
      billing_(make_billing()),
      policy_(options_.site, options_.region, *parts_.planner, membership_, parts_.abilities, parts_.policy),
      quotas_(origin_, parts_.policy),
      queue_(options_.site, store_, options_.bid_hold, *parts_.planner, host_, origin_, policy_),
      bids_(options_, parts_.abilities, store_, *parts_.planner, host_.bidder(), policy_, *parts_.ids, *billing_),
      placement_(options_, condition_, membership_, trust_.peers, policy_, *parts_.score,
                 Rng{parts_.seed ^ 0x9e3779b97f4a7c15}, *parts_.planner, capacity_, promises_, origin_, host_,
                 *billing_),
      jobs_(options_.site, options_.copier.holders, origin_, membership_, trust_.peers),
      submission_(options_, condition_, placement_.eligibility, quotas_, origin_, *billing_),
      job_queries_(options_.site, condition_, membership_, promises_, origin_, host_, shelf_, custodian_, jobs_,
                   *parts_.planner),
      job_actions_(options_.site, jobs_, job_queries_.views(), submission_, origin_),
      site_actions_(options_.site, condition_, membership_, placement_.placer, origin_, host_),
      site_queries_(options_, store_, parts_.abilities,
                    {condition_, membership_.links(), membership_, trust_.service, trust_.peers, origin_, host_, queue_,
                     job_queries_, tally_, *parts_.planner, waiting_}),
      health_(options_, condition_, membership_, trust_.service),
      custody_(options_.site, store_, membership_, host_, shelf_, custodian_),
      reruns_(options_.site, membership_, shelf_, jobs_, submission_),
      tally_(options_.site),
      centre_(make_centre()) {
  if (centre_) {
    journal_.answer_from(centre_->transit());
    job_queries_.show_passages_of(*centre_);
  }
  if (parts_.watches_files_links) trust_.checks.set_closed_ports(condition_.closed_ports);
  if (parts_.explains_links) trust_.checks.set_link_causes(trust_.causes);
  if (parts_.watches_files_links) trust_.checks.set_packet_checks(packet_checks_);
  if (options_.fair_shares) planner_.follow_shares(policy_.shares());
  policy_.shares().set_enabled(options_.fair_shares);
  policy_.require_prices(options_.billing.prices_required);
  condition_.unpriced_pools = policy_.unpriced_pools();
  settle_sandbox_label();
}

void Controller::start(Now now, StoredState stored, Effects& out) {
  const Tally::Watch watch(tally_, out);
  restore(now, std::move(stored), out);
  site_actions_.follow_plan(now, out);
  origin_.check_all(now);
  host_.check_all();
  settle(now, out);
}

void Controller::restore(Now now, StoredState stored, Effects& out) {
  condition_.started_at = now.instant;
  const auto numbers = fact(stored, "job_number");
  site_actions_.restore(now, stored.facts, stored.documents, out);
  const Duration uptime(fact(stored, Uptime::fact));
  uptime_ = Uptime(now.instant, uptime);
  origin_.restore(now, std::move(stored.jobs), numbers, out, uptime);
  for (auto& run : stored.runs) {  // one copy of what a job and its run both have
    const auto* job = origin_.find(run.key.job);
    if (job && job->record.request == run.request) run.request = job->record.request;
  }
  for (const auto& [id, job] : origin_.jobs()) {
    if (const auto* ended = std::get_if<Ended>(&job.record.state))
      placement_.models.learn(*job.record.request, ended->host, *ended->outcome);
  }
  host_.set_store(store_, parts_.abilities.spares_runs && !stored.fresh);
  host_.restore(now, std::move(stored.runs), out, uptime);
  queue_.recall_run_times();
  reclaimer_.restore(now, stored.facts);
  policy_.shares().restore(now, stored.documents);
  restored_.restore(stored.documents);
  takeover_.restore(stored.documents);
  shelf_.restore(std::move(stored.copies));
  custodian_.restore(stored.facts);
  count_under_policy(now);
  membership_.set_own_record(own_record());
  if (trust_.admissions) {
    trust_.admissions->restore(now, stored.documents);
    trust_.peers.restore(stored.documents);
  }
  promises_.restore(now, stored.documents);
  stores_.restore(stored.documents);
  billing_->restore(stored.documents, out);
  if (centre_) centre_->restore(now, stored, out);
}

SiteRecord Controller::own_record() const {
  auto record = plain_record();
  if (centre_) centre_->describe(record);
  return record;
}

SiteRecord Controller::plain_record() const {
  auto pools = parts_.planner->pools();
  for (auto& pool : pools) {
    pool.price_per_unit_hour = policy_.price_of(pool);
    pool.is_free = false;  // the record must equal what its bytes decode to
    pool.derived_from.clear();
  }
  return {.site = options_.site,
          .store = store_,
          .region = options_.region,
          .identity = parts_.signatures->identity(),
          .transport = options_.transport_key,
          .endpoints = options_.endpoints,
          .bulk_endpoints = options_.bulk_endpoints,
          .protocol = options_.protocol,
          .labels = options_.labels,
          .pools = std::move(pools),
          .datasets = options_.datasets};
}

std::optional<Hello> Controller::hello() const {
  if (!condition_.ready || !membership_.own_record() || (centre_ && !centre_->greeting())) return std::nullopt;
  return Hello{.protocol = options_.protocol,
               .daemon = parts_.daemon,
               .record = centre_ ? *centre_->greeting() : *membership_.own_record(),
               .copied_from = restored_.copied_from()};
}

void Controller::link(Now now, const SiteName& peer, bool up, Effects& out) {
  if (is_read_only()) return;
  if (up && trust_.causes.is_set_aside(peer)) return;
  trust_.causes.link(now, peer, up);
  if (trust_.peers.is_outer(peer)) return outer_link(now, peer, up, out);
  if (up && trust_.peers.is_doubted(peer)) return trust_.admissions->greet_doubted(peer, out);
  if (parts_.watches_files_links) files_links_.set_messages(now.instant, peer, up);
  copies_.link(now, peer, up);
  if (!up) {
    membership_.link_lost(peer, now.instant);
    stores_.link_down(peer);
    daemons_.link_down(peer);
    if (trust_.admissions) trust_.admissions->link(now, peer, false, out);
    return;
  }
  const Tally::Watch watch(tally_, out);
  // A Hello that was read after its link had gone must not count for the new one, whose own Hello may get lost.
  if (!membership_.links().contains(peer)) stores_.link_down(peer);
  membership_.link_made(peer);
  packet_checks_.messages_connected(peer, out);
  if (options_.copier.holders > 0) marks_.connected(now, peer);
  if (trust_.admissions) trust_.admissions->link(now, peer, true, out);
  when_sure(now, out, [this, peer](Now then, Effects& effects) {
    origin_.host_reachable(then, peer);
    host_.origin_reachable(then, peer, effects);
  });
  trust_.checks.follow_dialling(now, out);
  settle(now, out);
}

void Controller::set_peers(Now now, std::vector<KnownSite> peers, Effects& out) {
  if (is_read_only()) return;
  const Tally::Watch watch(tally_, out);
  if (!centre_) std::erase_if(peers, [](const KnownSite& peer) { return peer.is_outer; });
  trust_.peers.set_configured(now, std::move(peers), out);
  settle(now, out);
}

// Bids were made under the older one: an award for one of them is refused, and its origin asks again.
void Controller::set_policy(Now now, std::shared_ptr<const Policy> policy, Effects& out) {
  if (is_read_only()) return;
  const Tally::Watch watch(tally_, out);
  policy_.exchange(policy);
  copies_.copier().policy_changed(now);
  billing_->site.policy = policy;
  quotas_.exchange(std::move(policy));
  host_.bidder().expire(end_of_time);
  if (centre_) centre_->policy_changed(out);
  count_under_policy(now);
  if (policy_.lending().has_begun) queue_.put_waiting(now);
  reclaimer_.follow_all(now, out);
  condition_.unpriced_pools = policy_.unpriced_pools();
  settle_sandbox_label();
  membership_.set_own_record(own_record());
  placement_.placer.look_again_at_all();
  settle(now, out);
}

// The backend's trial has earned the label, and the policy may take it away.
void Controller::settle_sandbox_label() {
  if (!parts_.abilities.guards_cluster || std::ranges::count(parts_.abilities.labels, sandbox_label) == 0) return;
  condition_.organisations_meet = policy_.lets_organisations_meet();
  std::erase(options_.labels, sandbox_label);
  if (!condition_.organisations_meet) options_.labels.emplace_back(sandbox_label);
}

// All is counted anew under another policy. Organisations have a quota without one too.
void Controller::count_under_policy(Now now) {
  for (const auto& [id, job] : origin_.jobs()) quotas_.count(id, &job);
  if (policy_.in_force()) queue_.count_guests(now);
}

void Controller::stop(Now now, Effects& out) {
  if (is_read_only() || marks_.is_in_doubt()) return;
  const Tally::Watch watch(tally_, out);
  return_waiting_guests(now, options_.site, host_, out);
  policy_.shares().keep(now, out);
  billing_->bid_counts.keep(out);
  billing::record_attendance(now, *billing_, out);
  uptime_.save(now.instant, out);
  if (marks_.deadline()) mark_journal(now, out);
  if (condition_.ready) membership_.leave(now, out);
  settle(now, out);
}

void Controller::tick(Now now, Effects& out) {
  if (is_read_only()) return job_queries_.waits().tick(now, out);
  const Tally::Watch watch(tally_, out);
  if (condition_.ready) membership_.tick(now, out);
  if (condition_.ready && trust_.admissions) trust_.admissions->tick(now, out);
  if (condition_.ready && centre_) centre_->outer().tick(now, out);
  trust_.checks.tick(now, out);
  if (parts_.explains_links) trust_.news.tick(now, out);
  packet_checks_.tick(now, out);
  follow_files_links(now, out);
  for (const auto& peer : marks_.take_unanswered(now, membership_.links())) journal_.ask(peer, out);
  if (!marks_.is_in_doubt()) tick_work(now, out);
  job_queries_.waits().tick(now, out);
  settle(now, out);
}

void Controller::tick_work(Now now, Effects& out) {
  origin_.tick(now, out);
  host_.tick(now, out);
  stalled_runs_.tick(now, out);
  if (uptime_.is_save_due(now.instant)) uptime_.save(now.instant, out);
  queue_.tick(now, out);
  site_actions_.follow_plan(now, out);
  const auto hears_of = [this](const SiteName& site) { return membership_.hears_of(site); };
  for (const auto& id : promises_.take_overdue(now.instant, hears_of)) origin_.look_again(id);
  promises_.keep_reputation(now, out);
  placement_.market.tick(now, out);
  if (condition_.ready) copies_.tick(now, out);
  shelf_.tick(now, out);
  if (waiting_.tick(now.instant, billing_->funding)) publisher_.repeat_soon();
  if (condition_.ready) {
    custody_.tick(now, out);
    reruns_.tick(now, out);
    restored_.tick(now, out);
    billing_->sync.tick(now, out);
    if (centre_) centre_->tick(now, out);
  }
  end_silences_behind_centres(now);
  for (const auto& id : placement_.home.take_due(now.instant)) origin_.look_again(id);
  for (const auto& id : placement_.deadlines.take_due(now.instant)) origin_.look_again(id);
  if (marks_.deadline().value_or(end_of_time) <= now.instant) mark_journal(now, out);
}

std::optional<Instant> Controller::deadline() const {
  if (is_read_only()) return job_queries_.waits().deadline();
  std::optional<Instant> first;
  const auto sooner = [&first](std::optional<Instant> at) {
    if (at && (!first || *at < *first)) first = at;
  };
  if (condition_.ready) sooner(membership_.deadline());
  if (condition_.ready && trust_.admissions) sooner(trust_.admissions->deadline());
  if (condition_.ready && centre_) sooner(centre_->outer().deadline());
  sooner(trust_.checks.deadline());
  sooner(files_links_.deadline());
  sooner(packet_checks_.deadline());
  sooner(job_queries_.waits().deadline());
  sooner(marks_.deadline());
  sooner(marks_.asks_again());
  if (marks_.is_in_doubt()) return first;
  sooner(origin_.deadline());
  sooner(host_.deadline());
  sooner(stalled_runs_.deadline());
  sooner(queue_.deadline());
  sooner(reclaimer_.deadline());
  if (condition_.ready) sooner(parts_.planner->deadline());
  if (condition_.ready) sooner(copies_.deadline());
  sooner(shelf_.deadline());
  if (condition_.ready) sooner(custody_.deadline());
  if (condition_.ready) sooner(reruns_.deadline());
  if (condition_.ready) sooner(restored_.deadline());
  if (condition_.ready) sooner(billing_->sync.deadline());
  sooner(billing_->funding.deadline());
  sooner(rentals_.deadline());
  sooner(placement_.placer.rentals().deadline());
  if (leaving_) sooner(leaving_->until);
  sooner(site_actions_.deadline());
  sooner(placement_.market.deadline());
  sooner(promises_.deadline());
  sooner(waiting_.deadline());
  sooner(placement_.home.deadline());
  sooner(placement_.deadlines.deadline());
  sooner(condition_.silent_behind_centres.next());
  if (condition_.ready) sooner(centre_ ? centre_->deadline() : publisher_.deadline());
  return first;
}

// Lets what one machine decided reach the others, until nothing changes any more.
void Controller::settle(Now now, Effects& out, bool is_gossip) {
  constexpr int rounds_max = 16;
  leave_once_settled(now, out);
  if (trust_.admissions) {
    for (const auto& peer : trust_.admissions->take_misbehaved()) heard(now, PeerMisbehaved{peer}, out);
  }
  trust_.peers.follow_admissions(now, out);
  policy_.set_has_bans(trust_.admissions && !trust_.admissions->bans().empty());
  follow_reports_of_original();
  follow_maintenance(now);
  if (marks_.is_in_doubt()) await_marks(now, out);
  for (int round = 0; round < rounds_max; ++round) {
    hear_membership(now, out);
    if (!marks_.is_in_doubt()) rentals_.follow(now, out);
    for (const auto& id : placement_.placer.rentals().take_due(now)) origin_.look_again(id);
    const auto changes = host_.take_changed();
    for (const auto& change : changes) billing_->metering.follow(now, change.run, planner_.pools(), out);
    for (const auto& change : changes) nodes_.follow(now.wall, change.run);
    wake_funded_jobs(now, out);
    origin_.check_changed(now);
    const auto jobs = origin_.take_changed();
    if (round > 0 && changes.empty() && jobs.empty()) break;
    if (!changes.empty()) rentals_.runs_changed(now, changes);
    if (!changes.empty()) publisher_.repeat_soon();
    if (!changes.empty() || !is_gossip) publisher_.after_event();  // gossip by itself changes no queue
    queue_.follow(now, changes);
    reclaimer_.follow(now, changes, out);
    for (const auto& id : jobs) job_changed(now, id, out);
    if (marks_.is_in_doubt()) continue;
    if (!changes.empty() || !jobs.empty()) marks_.journal_changed(now);
    if (condition_.ready) queue_.start_runs(now, out);  // else runs of an older store may still hold the units
    reclaimer_.give_notices(now, out);
    if (reclaimer_.take_resumed()) placement_.placer.look_again_at_all();
    for (const auto& change : changes) placement_.placer.follow_own_run(now, change.run);
    if (!changes.empty()) placement_.placer.call_home(now, out);
    placement_.market.ask_for_fresh(now, out);
    placement_.placer.hear_market(now, out);
    placement_.quotes.hear_market(now, out);
  }
  if (!marks_.is_in_doubt() && copies_.review(now, out)) marks_.journal_changed(now);  // a new holder needs a mark
  centre_ ? settle_centre(now, out) : publish_digest(now, out);
  placement_.speeds.follow(now, out.staging);
  policy_.complete_starts(now, out);
  add_queue_facts(now, out);
  policy_.shares().keep_if_due(now, out);
  billing_->complete(now, out);
  merge_awards(out);
  connect_when_ready(out);
}

// The machines of the handoff know nothing of queues.
void Controller::add_queue_facts(Now now, Effects& out) {
  for (auto& [to, message] : out.send_durable) {
    if (to == options_.site) continue;
    if (auto* progress = std::get_if<Progress>(&message); progress && host_.find(progress->run)) {
      queue_.add_estimate(now, *progress);
      const auto* run = progress->phase == RunPhase::queued ? host_.find(progress->run) : nullptr;
      if (run == nullptr) continue;
      const auto closed = condition_.closed_pools.obstacle_to(run->record.request->resources, parts_.planner->pools());
      if (closed) progress->batch_reason = closed->why;
    }
    if (auto* finished = std::get_if<Finished>(&message);
        finished && host_.find(finished->run) && !is_closed_to_guests())
      queue_.add_room(now, *finished);
    if (auto* award = std::get_if<Award>(&message)) {
      for (auto& task : award->tasks) {
        if (is_alias(task.run.job.store)) continue;  // it keeps what its real origin said
        task.waited = promises_.waited(now.instant, task.run.job);
        task.load_percent = placement_.load.follow(task.run.job);
        task.share = placement_.facts.claim_for(now.instant, *task.request);
      }
    }
  }
}

// The planner reckons in instants; one that nobody knows the end of is reckoned with a year.
void Controller::follow_maintenance(Now now) {
  constexpr Duration unknown_length = std::chrono::hours(24 * 365);
  if (condition_.maintenance == planned_for_) return;
  planned_for_ = condition_.maintenance;
  std::vector<MaintenanceWindow> windows;
  for (const auto& when : closed_times(planned_for_)) {
    const auto from = instant_of(now, when.from);
    windows.push_back(
        {.from = from, .until = when.until.known() ? instant_of(now, when.until) : from + unknown_length});
  }
  planner_.set_windows(std::move(windows));
  queue_.put_waiting(now);
}

void Controller::job_changed(Now now, const JobId& id, Effects& out) {
  copies_.copier().changed(now, id);
  restored_.job_changed(id, out);
  billing_->job_changed(now, id, out);
  const auto* job = origin_.find(id);
  quotas_.count(id, job);
  submission_.job_changed(id, out);
  job_queries_.job_changed(id);
  promises_.follow(now, id, job);
  placement_.load.follow(id);
  waiting_.follow(now.instant, id);
  policy_.shares().follow(now.instant, id, job);
  if (marks_.is_in_doubt()) {
    postponed_.emplace_back([this, id](Now, Effects&) { origin_.look_again(id); });
  } else {
    placement_.placer.job_changed(now, id, job, out);
  }
  if (!job || std::holds_alternative<Ended>(job->record.state)) job_queries_.waits().job_ended(now, id, out);
}

void Controller::publish_digest(Now now, Effects& out) {
  if (!condition_.ready || !publisher_.wants(now.instant)) return;
  const bool is_closed = is_closed_to_guests();
  auto digest = site_queries_.own_pools(now);
  if (!publisher_.offer(now.instant, is_closed, digest)) return;
  membership_.publish(
      {.site = options_.site, .draining = is_closed, .pools = std::move(digest), .waiting = waiting_.units()}, out);
}

// Awards to one host that leave in the same step travel as one message.
void Controller::merge_awards(Effects& out) {
  std::map<SiteName, Award*> first;
  for (auto& send : out.send_durable) {
    auto* award = std::get_if<Award>(&send.message);
    if (!award) continue;
    const auto [known, fresh] = first.try_emplace(send.to, award);
    if (fresh) continue;
    std::move(award->tasks.begin(), award->tasks.end(), std::back_inserter(known->second->tasks));
    award->tasks.clear();
  }
  if (first.empty()) return;
  std::erase_if(out.send_durable, [](const Send& send) {
    const auto* award = std::get_if<Award>(&send.message);
    return award && award->tasks.empty();
  });
}

}  // namespace hansa
