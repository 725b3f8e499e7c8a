#include "protocol/controller/placement/placer.hpp"

#include "protocol/billing/billing.hpp"
#include "protocol/controller/placement/queue_terms.hpp"

namespace hansa {
namespace {

// The first site's policy reason, if every site that declined did so by a policy rule; else empty.
Reason policy_against(const Explanation& explanation) {
  Reason first;
  for (const auto& site : explanation.sites) {
    if (site.part != Part::declined) continue;
    const auto* rule = site.reason.code == ReasonCode::policy ? site.reason.find("rule") : nullptr;
    if (!rule) return {};
    if (first.empty()) first = {ReasonCode::policy_of_site, {{"site", site.site.value}, *rule}};
  }
  return first;
}

// Whether the last host could not start the job. That reason is then kept, as it says more than "no site has room".
bool failed_at_last_host(const JobRecord& record) {
  const auto& last = *record.reason.coded;
  const auto code = last.code == ReasonCode::returned ? last.within("why").code : ReasonCode::none;
  return code == ReasonCode::start_failed || code == ReasonCode::staging_failed;
}

}  // namespace

void Placer::job_changed(Now now, const JobId& id, const Origin::Job* job, Effects& out) {
  without_home_offer_.erase(id);
  could_come_home_.erase(id);
  rentals_.follow(id, job ? &job->record : nullptr);
  deadlines_.follow(now, id, job, out);
  if (follow_folder(now, id, out)) return;
  if (job && job->record.request->home->mounts_files()) market_.remove_if_changed(id, *job->record.request);
  if (!job || std::holds_alternative<Ended>(job->record.state)) {
    drop_move(id, out);
    market_.forget(id);
    home_.forget(id);
  } else if (origin_.is_placeable(id)) {
    place(now, id, out);
  } else if (const auto* delegated = std::get_if<Delegated>(&job->record.state);
             delegated && !origin_.is_withheld(id)) {
    delegated_changed(now, *job, *delegated, out);
  } else {
    drop_move(id, out);  // the job is held or withheld, perhaps after it was taken back
    market_.remove(id);
  }
}

// Keeps a job that waits in a queue, here or at another site, on the market, so that it can move to a better offer.
void Placer::delegated_changed(Now now, const Origin::Job& job, const Delegated& delegated, Effects& out) {
  const auto& id = job.record.id;
  const auto* run = delegated.host == options_.site ? host_.find({.job = id, .epoch = job.record.epoch}) : nullptr;
  if (run != nullptr && origin_.awaits_folder_retry(id)) return market_.remove(id);
  if (delegated.wish == Wish::move || waits_for_rental(now, job, delegated, out)) return;
  if (!delegated.started && delegated.wish == Wish::none && billing_.funding.is_too_late_to_sell(now, job.record))
    return withdraw(now, id, out);
  if (run && host_.is_queued(*run) && delegated.wish == Wish::none) {
    const auto request = job.record.request;
    const bool by_figure = request->wishes.ranks_by_figure();
    if (market_.is_filed(id) && !request->wishes.is_patient()) return;
    const auto home = by_figure ? home_.offer_of(now, run->record) : home_.offer(now, *request);
    if (market_.is_filed(id) && home && take_back(now, job, *home, out)) return;
    market_.place(now, {.job = id,
                        .request = request,
                        .home = home,
                        .waits_at_home = true,
                        .just_compared = by_figure && !market_.is_filed(id)});
    return follow_own_run(now, run->record.key);
  }
  const auto away = with_agreed_terms(now, billing_, job.record, promises_.waiting(now.instant, id));
  if (away && delegated.wish == Wish::none && !delegated.started && membership_.hears_of(delegated.host)) {
    const auto& request = job.record.request;
    if (!eligibility_.why_not_here(*request)) could_come_home_.insert(id);
    if (request->wishes.is_patient() && market_.is_filed(id) && take_back(now, job, *away, out)) return;
    // The job went to its rental without a comparison with this site, so compare now.
    if (rentals_.is_in_rental(job.record) && take_back(now, job, *away, out)) return;
    const bool is_overdue = promises_.overdue(now.instant, id).has_value();
    if (market_.is_filed(id) && !is_overdue) return;
    market_.place(now,
                  {.job = id, .request = request, .home = away, .waits_at_home = true, .just_compared = !is_overdue});
    return market_.look_for_room(now.instant, id);
  }
  drop_move(id, out);
  market_.remove(id);
}

void Placer::withdraw(Now now, const JobId& id, Effects& out) {
  promises_.moved(id, origin_.find(id)->since);
  market_.remove(id);
  origin_.move(now, id, out);
}

// Jobs that were placed in one step were all offered the same free units. Which of them must wait is known only when
// they are ready to start.
void Placer::follow_own_run(Now now, const RunKey& key) {
  const auto* run = host_.find(key);
  if (run == nullptr || run->record.origin != options_.site || !host_.is_queued(*run)) return;
  if (!Host::waits(*run) || host_.is_ready(*run, now.instant)) market_.look_for_room(now.instant, key.job);
}

void Placer::place(Now now, const JobId& id, Effects& out) {
  if (const auto move = moves_.find(id); move != moves_.end() && now.instant < move->second.until &&
                                         billing_.funding.covers(now, id, move->second.promise)) {
    const auto held = moves_.extract(move);
    return award(now, id, held.mapped().target, held.mapped().promise, out);
  }
  drop_move(id, out);  // a bid that was kept for a move is expired or unaffordable by now
  if (deadlines_.is_deferred(now, *origin_.find(id)) || !billing_.funding.may_ask(now, id)) return market_.remove(id);
  if (place_in_rental(now, origin_.find(id)->record)) return;
  auto request = origin_.find(id)->record.request;
  if (origin_.awaits_folder_retry(id)) request.edit().wishes.sites = {options_.site};  // folder unreadable: stay here
  auto offers = home_.is_passed_over(now, id) ? std::vector<HomeOffer>() : home_.offers(now, *request);
  if (offers.empty() && !eligibility_.why_not_here(*request)) without_home_offer_.insert(id);
  std::erase_if(offers, [&](const HomeOffer& offer) { return !billing_.funding.covers(now, id, offer); });
  const auto home = take_first(offers);
  if (home && home->is_good_enough(now.instant, *request) && !market_.fits_better_elsewhere(now, id, *request, *home))
    return go_home(now, id, *home, out);
  if (membership_.isolated() && home && !request->wishes.ranks_by_figure()) return go_home(now, id, *home, out);
  market_.place(now, {.job = id, .request = request, .home = home, .others = std::move(offers)});
}

// The result of covers() is not needed. The call ends the job's wait for money if the deferred offer is affordable.
void Placer::defer(Now now, const Verdict& verdict) {
  if (!origin_.is_placeable(verdict.job)) return;
  const auto& request = *origin_.find(verdict.job)->record.request;
  (void)billing_.funding.covers(now, verdict.job, verdict.promise);
  const auto option = market_.home_option(now.instant, request, verdict.promise, market_.aims_of(now, request));
  deadlines_.defer(now, verdict, {figures_of(option, request).cost, options_.billing.currency});
}

// Puts the job into this site's queue. One commit stores Delegated(self) and the run's record.
void Placer::go_home(Now now, const JobId& id, const HomeOffer& offer, Effects& out) {
  // An earlier run of the job may still be alive here. It is stopped first, and the job is then considered again.
  if (host_.has_business_with(id) || home_.is_passed_over(now, id)) return;
  const auto* job = origin_.find(id);
  if (!job) return;
  auto request = job->record.request;
  if (!request->home->sees_users_files() && origin_.folder_is_unread(id)) return origin_.read_folder(id, out);
  if (!request->resources.variants.empty() || !request->volumes.empty())
    request = eligibility_.as_run_here(request, offer.pool);
  if (!billing_.funding.covers(now, id, offer)) return origin_.look_again(id);
  if (const auto run = origin_.delegate_to_self(now, id, out))
    host_.take_own(now, *run, request, out, promises_.waited(now.instant, id), load_.follow(id),
                   billing_.funding.award(now, id, offer, out));
}

// Awards the job to another site, and sets its money aside in the same commit.
void Placer::award(Now now, const JobId& id, const AwardTarget& target, const HomeOffer& promise, Effects& out) {
  if (keeps_jobs_here_) return;
  const bool is_awarded = origin_.is_placeable(id);
  promises_.made(now.instant, id, promise);
  origin_.award(now, id, target, out);
  if (is_awarded) billing_.funding.award(now, id, promise, out);
}

void Placer::hear_market(Now now, Effects& out) {
  for (const auto& verdict : market_.take_verdicts()) carry_out(now, verdict, out);
}

void Placer::carry_out(Now now, const Verdict& verdict, Effects& out) {
  const AwardTarget target{.host = verdict.site, .store = verdict.store, .bid = verdict.bid};
  switch (verdict.kind) {
    case VerdictKind::award:
      note(verdict, out);
      if (may_not_leave(now, verdict, out)) break;
      if (origin_.folder_is_unread(verdict.job)) {
        origin_.read_folder(verdict.job, out);
        postponed_.insert_or_assign(verdict.job, std::pair(verdict, now.instant + options_.bid_hold));
      } else if (verdict.was_at_home) {
        start_move(now, verdict.job, target, verdict.promise, out);
      } else {
        award(now, verdict.job, target, verdict.promise, out);
      }
      break;
    case VerdictKind::home:
      note(verdict, out);
      go_home(now, verdict.job, verdict.promise, out);
      break;
    case VerdictKind::later:
      note(verdict, out);
      defer(now, verdict);
      break;
    case VerdictKind::nothing: {
      note(verdict, out);
      const auto* job = origin_.find(verdict.job);
      if (!job || failed_at_last_host(job->record)) break;
      auto reason = verdict.explanation ? policy_against(*verdict.explanation) : Reason();
      if (reason.empty()) {
        const bool fits = eligibility_.fits_somewhere(*job->record.request);
        reason = fits ? ReasonCode::resources : ReasonCode::no_site_fits;
      }
      origin_.set_reason(verdict.job, reason);
      break;
    }
  }
}

// Resumes an award that waited for the job's folder to be read. Returns false if the job must be placed as usual.
bool Placer::follow_folder(Now now, const JobId& id, Effects& out) {
  if (!postponed_.contains(id)) return false;
  if (origin_.awaits_folder(id)) return true;
  const auto [verdict, until] = std::move(postponed_.extract(id).mapped());
  // A job with mounts needs a new bid, because this one was made before their volumes were known.
  const auto* job = origin_.find(id);
  const bool is_outdated = job != nullptr && std::ranges::any_of(job->record.request->volumes, is_mount_volume);
  if (now.instant >= until || origin_.folder_is_unread(id) || is_outdated) {
    market_.give_back(now.instant, verdict, out);
    return false;
  }
  carry_out(now, verdict, out);
  origin_.look_again(id);
  return true;
}

void Placer::not_kept(Now now, const SiteName& from, const RunKey& run) {
  const auto* job = origin_.find(run.job);
  const auto* host = job ? host_of(job->record.state) : nullptr;
  if (!host || *host != from || job->record.epoch != run.epoch) return;
  if (from == options_.site) {
    home_.pass_over(now, run.job);
  } else {
    market_.failed(now.instant, run.job, from);
  }
}

// Returns true if policy or budget no longer allow the award. The bid is then released, and the job considered again.
bool Placer::may_not_leave(Now now, const Verdict& verdict, Effects& out) {
  const auto* job = origin_.find(verdict.job);
  if (!job) return false;
  const auto& request = *job->record.request;
  const auto* host = membership_.find(verdict.site);
  const bool is_allowed =
      host != nullptr && has_centre_label(host->record->value.labels)
          ? !policy_.why_not_sent_behind(request, verdict.site, region_of_summed_pool(verdict.promise.pool))
          : !policy_.why_not_sent(request, verdict.site);
  if (is_allowed && billing_.funding.covers(now, verdict.job, verdict.promise)) return false;
  out.send.push_back({verdict.site, Release{.bids = {verdict.bid}}});
  origin_.look_again(verdict.job);
  return true;
}

// Starts to move a waiting job to a better place. The job is taken back first, unless it has started meanwhile.
void Placer::start_move(Now now, const JobId& id, const AwardTarget& target, const HomeOffer& promise, Effects& out) {
  drop_move(id, out);
  // Keep the bid only for bid_hold: after that the host frees its units, and its promised start no longer holds.
  moves_.emplace(id, Move{.target = target, .promise = promise, .until = now.instant + options_.bid_hold});
  const auto* job = origin_.find(id);
  if (job) promises_.moved(id, job->since);
  origin_.move(now, id, out);
  const auto* delegated = job ? std::get_if<Delegated>(&job->record.state) : nullptr;
  if (!delegated || delegated->wish != Wish::move) return drop_move(id, out);
  billing_.funding.move(now, id, promise, out);
}

// Only one job is taken back at a time, because no units are held for it meanwhile.
void Placer::call_home(Now now, Effects& out) {
  constexpr std::size_t looks_max = 64;
  if (now.instant < called_home_until_ && promises_.moves_of(called_home_) > 0) return;
  if (could_come_home_.empty() || home_.is_full()) return;
  std::size_t looks = 0;
  for (const auto& id : could_come_home_) {
    if (++looks > looks_max) return;
    const auto* job = origin_.find(id);
    if (!job) continue;
    const auto away = with_agreed_terms(now, billing_, job->record, promises_.waiting(now.instant, id));
    if (away && membership_.hears_of(away->site) && take_back(now, *job, *away, out)) return;
  }
}

// Takes the job out of the queue in which it waits, if this site would start it now and that is better.
bool Placer::take_back(Now now, const Origin::Job& job, const HomeOffer& queue, Effects& out) {
  const auto id = job.record.id;
  const auto& request = *job.record.request;
  if (now.instant < called_home_until_ && promises_.moves_of(called_home_) > 0) return false;
  if (promises_.moves_of(id) >= options_.market.moves_max || home_.is_passed_over(now, id)) return false;
  if (queue.start < now.instant + 2 * options_.market.margin) return false;
  const auto home = home_.offer(now, request);
  if (!home || home->start > now.instant) return false;
  const auto aims = market_.aims_of(now, request);
  const auto speed = [&](const HomeOffer& offer) {
    return market_.home_option(now.instant, request, offer, aims).speed;
  };
  const auto total = [&](const HomeOffer& offer) { return market_.total_at_home(now.instant, request, offer, aims); };
  const bool is_better = request.wishes.tells_pools_apart() ? total(*home) < total(queue)
                                                            : home->preference == 0 && speed(*home) >= speed(queue);
  if (!is_better || market_.is_too_dear(now.instant, request, *home, queue, aims)) return false;
  if (!billing_.funding.covers(now, id, *home)) return false;
  billing_.funding.move(now, id, *home, out);
  // The job goes back on the market, so skip an unreliable host for a while: it might again promise what it can't keep.
  if (!queue.site.empty() && total(queue).drawback >= Drawback::unreliable) market_.failed(now.instant, id, queue.site);
  called_home_ = id;
  called_home_until_ = now.instant + options_.bid_hold;
  withdraw(now, id, out);
  return true;
}

void Placer::drop_move(const JobId& id, Effects& out) {
  if (auto move = moves_.extract(id)) {
    const auto& target = move.mapped().target;
    out.send.push_back({target.host, Release{.bids = {target.bid}}});
  }
}

void Placer::note(const Verdict& verdict, Effects& out) {
  if (!verdict.explanation || !origin_.find(verdict.job)) return;
  // Write no placement note while place() keeps the job here: the note would blame a site choice of the user.
  if (origin_.awaits_folder_retry(verdict.job)) return;
  if (noted_ != verdict.explanation) {
    noted_ = verdict.explanation;
    noted_text_ = to_json(*verdict.explanation);
  }
  out.persist.emplace_back(PutNote{verdict.job, noted_text_});
}

void Placer::load_changed(Now now) {
  const JobRequest* hopeless = nullptr;  // the last request that got no offer; the jobs that share it are skipped
  for (const auto& id : without_home_offer_) {
    const auto* job = origin_.find(id);
    if (!job || &*job->record.request == hopeless) continue;
    if (home_.offer(now, *job->record.request)) {
      origin_.look_again(id);
    } else {
      hopeless = &*job->record.request;
    }
  }
}

void Placer::look_again_at_all() {
  deadlines_.end_deferrals();
  for (const auto& [id, job] : origin_.jobs()) {
    if (origin_.is_placeable(id)) origin_.look_again(id);
  }
}

}  // namespace hansa
