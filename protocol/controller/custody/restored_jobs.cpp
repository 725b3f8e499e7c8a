#include "protocol/controller/custody/restored_jobs.hpp"

#include <algorithm>
#include <limits>
#include <tuple>

#include "hansa/types/missing_results.hpp"
#include "hansa/types/reason.hpp"
#include "protocol/admission/documents.hpp"

namespace hansa {
namespace {

// The pause before a member is asked again, if it has not answered or still runs a restored job.
constexpr Duration ask_every = std::chrono::seconds(30);
constexpr Duration look_every = std::chrono::seconds(1);
// After the first member's answer, wait this long for the others before restored jobs are reattached to their runs.
constexpr Duration others_awaited = std::chrono::seconds(15);

}  // namespace

void RestoredJobs::restore(const std::map<std::string, std::string>& documents) {
  former_ = former_stores_in(documents);
  last_copied_ = last_copied_job_in(documents);
  for (const auto& job : restored_jobs_in(documents, store_)) {
    open_[job.id] = job;
    origin_.withhold(job.id, ReasonCode::restored);
  }
  const std::string excused(documents::excused_members);
  for (auto at = documents.lower_bound(excused); at != documents.end() && at->first.starts_with(excused); ++at) {
    const SiteName site{at->first.substr(excused.size())};
    answers_[site] = {.whole = true, .remembers = true};
  }
}

void RestoredJobs::suspect(Effects& out) {
  if (is_checking()) return;
  FormerStore copy{.store = store_};
  for (const auto& [id, job] : origin_.jobs()) {
    if (!origin_.is_from_journal(id)) continue;
    copy.copied = std::max(copy.copied, last_time_in(job.record));
    if (!std::holds_alternative<Pending>(job.record.state)) continue;
    const RestoredJob open{.id = id, .over = job.record.epoch};
    open_[id] = open;
    out.persist.emplace_back(document_of(open));
  }
  if (open_.empty()) return;
  for (const auto& [id, job] : open_) origin_.withhold(id, ReasonCode::restored);
  former_ = {copy};
  out.persist.emplace_back(document_of(copy));
  look_for_strays(out);
}

StoreId RestoredJobs::copied_from() const {
  const auto is_other = [this](const FormerStore& former) { return former.store != store_; };
  const auto other = std::find_if(former_.begin(), former_.end(), is_other);
  return other == former_.end() ? StoreId{} : other->store;
}

// --- Who must answer ------------------------------------------------------------------------------------------------

void RestoredJobs::greeted(const SiteName& site) {
  if (!is_checking()) return;
  answers_[site].ask_again = {};
  next_ = {};
}

void RestoredJobs::excuse(const SiteName& site, Effects& out) {
  if (!is_checking()) return;
  answers_[site] = {.whole = true, .remembers = true};
  out.persist.emplace_back(PutDocument{std::string(documents::excused_members) + site.value, "1"});
}

void RestoredJobs::ask(const SiteName& site, const RunKey& after_run, const JobId& after_copy, Effects& out) const {
  out.send_durable.push_back(
      {site,
       AskCustody{
           .origin = self_, .with_copies = true, .after_run = after_run, .after_copy = after_copy, .whole = true}});
}

void RestoredJobs::ask_members(Now now, Effects& out) {
  for (const auto& member : peers_.known()) {
    if (member.site == self_) continue;
    auto& answer = answers_[member.site];
    if (answer.whole || now.instant < answer.ask_again) continue;
    answer.ask_again = now.instant + ask_every;
    const JobId before_all{.store = former_[answer.stores].store};
    ask(member.site, {.job = before_all}, before_all, out);
  }
}

bool RestoredJobs::have_all_answered() const {
  if (!peers_.is_configured() || !backend_answered_ || !looked_for_.empty()) return false;
  const auto& members = peers_.known();
  return std::all_of(members.begin(), members.end(), [&](const KnownSite& member) {
    const auto answer = answers_.find(member.site);
    return member.site == self_ || (answer != answers_.end() && answer->second.whole);
  });
}

// --- What is answered -----------------------------------------------------------------------------------------------

void RestoredJobs::step(Now now, const SiteName& from, const CustodyReport& m, Effects& out) {
  const auto asked = answers_.find(from);
  if (!is_checking() || !m.agreed || m.kept_for <= Duration{0} || asked == answers_.end()) return;
  auto& answer = asked->second;
  if (answer.whole || m.last_run.job.store != former_[answer.stores].store) return;
  for (const auto& told : m.runs) note_run(from, told, out);
  for (const auto& copy : m.copies) {
    const auto opened = known_.unseal(copy);
    const auto& record = opened ? *opened : copy;
    note_job(from, record, opened.has_value());
    learn(record);
  }
  newest_ = std::max({newest_, m.last_run.job.number, m.last_copy.number});
  if (m.more) return ask(from, m.last_run, m.last_copy, out);
  answer.ask_again = {};
  next_ = {};
  if (++answer.stores < former_.size()) return;
  answer.stores = 0;
  answer.whole = true;
  if (!follows_at_) follows_at_ = now.instant + others_awaited;
  answer.remembers = is_remembered(now, m.kept_for) && !was_replaced_since(now, m.other_stores);
  origin_.run_seen(now, from, {.job = {.store = store_, .number = newest_}}, out);
}

void RestoredJobs::strays_stopped(const std::vector<RunKey>& runs, Effects& out) {
  strays_ = runs;
  backend_answered_ = true;
  if (is_checking()) look_for_strays(out);
}

void RestoredJobs::look_for_strays(Effects& out) {
  for (const auto& run : strays_) {
    const bool ours = std::any_of(former_.begin(), former_.end(),
                                  [&](const FormerStore& former) { return former.store == run.job.store; });
    JobId job = run.job;
    job.store = store_;
    if (ours && (entry_of(job) || may_be_lost(job)) && looked_for_.insert(run).second)
      out.backend.emplace_back(LookForRun{run});
  }
}

// The daemon stops runs that its journal lacks when it starts. A run that was stopped so counts as a node failure.
void RestoredJobs::step(const RunFound& event) {
  if (looked_for_.erase(event.run) == 0) return;
  if (event.state != FoundState::running && event.state != FoundState::ended) return;
  auto outcome = event.outcome;
  const bool was_stopped = event.state == FoundState::running || outcome.state == FinalState::cancelled;
  if (was_stopped) outcome.state = FinalState::node_fail;
  learn(event.run.job,
        {.epoch = event.run.epoch, .source = Trace::Source::over, .host = self_, .outcome = std::move(outcome)});
}

// The undecided entry of the job, or that of its array if the task is not split off yet.
const RestoredJob* RestoredJobs::entry_of(const JobId& job) const {
  if (const auto open = open_.find(job); open != open_.end()) return &open->second;
  if (job.task == JobId::no_task || origin_.find(job)) return nullptr;
  const JobId array{.store = job.store, .number = job.number};
  const auto open = open_.find(array);
  const auto* known = open == open_.end() ? nullptr : origin_.find(array);
  if (!known) return nullptr;
  const auto& tasks = known->record.array->tasks;
  return std::find(tasks.begin(), tasks.end(), job.task) == tasks.end() ? nullptr : &open->second;
}

void RestoredJobs::learn(JobId job, Trace trace) {
  job.store = store_;
  const auto* open = entry_of(job);
  if (open ? trace.epoch <= open->over && trace.source != Trace::Source::final : !may_be_lost(job)) return;
  const auto weight = [](const Trace& each) {
    return std::tuple(each.source == Trace::Source::final, each.epoch, each.source);
  };
  const auto [known, is_new] = traces_.try_emplace(job, trace);
  if (!is_new && weight(trace) >= weight(known->second)) known->second = std::move(trace);
}

void RestoredJobs::learn(const SiteName& from, const CustodyRun& told) {
  const auto source = told.over ? Trace::Source::over : Trace::Source::alive;
  learn(told.run.job, {.epoch = told.run.epoch, .source = source, .host = from, .outcome = told.outcome});
}

// Notes the run that a member's copy of a job record shows. A started run is assumed lost until its host reports it.
void RestoredJobs::learn(const JobRecord& copy) {
  if (const auto* ended = std::get_if<Ended>(&copy.state)) {
    // An array's record also ends when its last task is split off. Ignore that end: the tasks have copies of their own.
    const auto* own = origin_.find({.store = store_, .number = copy.id.number, .task = copy.id.task});
    const bool is_array = own && !own->record.array->empty();
    if (is_array && ended->outcome->state != FinalState::cancelled) return;
    return learn(copy.id,
                 {.epoch = copy.epoch, .source = Trace::Source::final, .host = ended->host, .outcome = ended->outcome});
  }
  const auto* delegated = std::get_if<Delegated>(&copy.state);
  if (!delegated || !delegated->started) return;
  learn(copy.id, {.epoch = copy.epoch,
                  .source = Trace::Source::copy,
                  .host = delegated->host,
                  .outcome = Outcome{.state = FinalState::node_fail}});
}

// --- What is decided ------------------------------------------------------------------------------------------------

void RestoredJobs::tick(Now now, Effects& out) {
  if (!is_checking() || now.instant < next_) return;
  next_ = now.instant + look_every;
  ask_members(now, out);
  const bool is_whole = have_all_answered();
  if (!is_whole && now.instant < follows_at_.value_or(end_of_time)) return;
  follows_at_ = now.instant + ask_every + others_awaited;
  note_own_runs(out);
  enter_lost_jobs(now, out);
  follow_runs(now, out);
  if (!is_whole) return;
  has_decided_ = true;
  if (std::exchange(last_copied_, std::nullopt)) out.persist.emplace_back(PutDocument{documents::last_copied_job, {}});
  if (open_.empty()) return forget_former_stores(out);
  decide(now, out);
}

// Whether members saw this site work, since the backup, under a store that this journal does not know. The backup may
// then have been restored once before, and its jobs may have run under that store's job ids.
bool RestoredJobs::was_replaced_since(Now now, const std::vector<StoreUse>& uses) const {
  return std::any_of(uses.begin(), uses.end(), [&](const StoreUse& use) {
    const auto is_it = [&](const FormerStore& former) { return former.store == use.store; };
    return use.store != store_ && std::none_of(former_.begin(), former_.end(), is_it) && !is_remembered(now, use.ago);
  });
}

bool RestoredJobs::is_remembered(Now now, Duration kept_for) const {
  return std::all_of(former_.begin(), former_.end(), [&](const FormerStore& former) {
    const Duration age = std::chrono::milliseconds(now.wall.unix_ms - former.copied.unix_ms);
    return age >= Duration{0} && age < kept_for;
  });
}

void RestoredJobs::decide(Now now, Effects& out) {
  std::set<SiteName> busy;  // hosts at which an undecided job is still running
  for (const auto& [id, job] : open_) decide(now, job, busy, out);
  for (const auto& site : busy) answers_[site] = {.ask_again = now.instant + ask_every};
  std::erase_if(traces_, [&](const auto& trace) {  // drop these traces: the next answer says if the run still lives
    return trace.second.source == Trace::Source::alive && busy.contains(trace.second.host);
  });
  std::erase_if(runs_, [&](const auto& run) { return busy.contains(run.second.host); });
  next_ = now.instant + ask_every;
}

bool RestoredJobs::do_all_remember(Now now) const {
  const auto& members = peers_.known();
  return is_remembered(now, remembered_here_) && std::all_of(members.begin(), members.end(), [&](const auto& member) {
           const auto answer = answers_.find(member.site);
           return member.site == self_ || (answer != answers_.end() && answer->second.remembers);
         });
}

void RestoredJobs::decide(Now now, const RestoredJob& job, std::set<SiteName>& busy, Effects& out) {
  const auto* own = origin_.find(job.id);
  if (const auto* followed = own ? std::get_if<Delegated>(&own->record.state) : nullptr) {
    if (!followed->started) busy.insert(followed->host);
    return;
  }
  bool waits = false;
  const JobId last{.store = store_, .number = job.id.number, .task = std::numeric_limits<std::int32_t>::max()};
  const bool is_array = job.id.task == JobId::no_task;
  for (auto trace = traces_.lower_bound(job.id); trace != traces_.end() && trace->first <= last; ++trace) {
    if (trace->first != job.id && (!is_array || open_.contains(trace->first))) continue;
    if (trace->second.source != Trace::Source::alive) {
      if (end(now, trace->first, trace->second, out) && trace->first == job.id) return;
      continue;
    }
    waits = true;
    busy.insert(trace->second.host);
  }
  if (waits) return;
  if (own && own->record.former->is_lost) return origin_.withhold(job.id, ReasonCode::not_in_backup);
  const bool is_known = traces_.contains(job.id) || do_all_remember(now);
  if (!is_known) return origin_.withhold(job.id, ReasonCode::may_have_run);
  if (!job.lacks_inputs) return origin_.let_go(job.id);
  origin_.end_withheld(
      now, job.id, Outcome{.state = FinalState::failed, .reason = ReasonCode::inputs_not_in_backup, .ended = now.wall},
      out);
}

bool RestoredJobs::end(Now now, const JobId& job, const Trace& trace, Effects& out) {
  const auto* known = origin_.find(job);
  if (known && std::holds_alternative<Ended>(known->record.state)) return true;
  if (!known) known = origin_.find({.store = job.store, .number = job.number});  // a task that is not split off
  const bool is_final = trace.source == Trace::Source::final;
  if (!known || (!is_final && runs_again(*trace.outcome, *known->record.request))) return false;
  Outcome outcome = *trace.outcome;
  if (!outcome.ended.known()) outcome.ended = now.wall;
  if (!trace.host.empty()) prepend_reason(outcome, {ReasonCode::ran_since_copy, {{"site", trace.host.value}}});
  if (!outcome.outputs.is_zero()) miss_all_results(outcome, {ReasonCode::file_stayed, {{"site", trace.host.value}}});
  out.events.push_back({.kind = "job_ran_since_copy",
                        .at = now.wall,
                        .job = format_job(self_, job),
                        .site = trace.host,
                        .text = std::string(to_word(outcome.state))});
  origin_.end_withheld(now, job, outcome, out);
  return true;
}

void RestoredJobs::job_changed(const JobId& id, Effects& out) {
  // Raise last_copied_ past a recreated job that has left the history, or a very late answer would recreate it again.
  if (last_copied_ && id.store == store_ && id.number > *last_copied_ && origin_.find(id) == nullptr) {
    last_copied_ = id.number;
    out.persist.emplace_back(PutDocument{documents::last_copied_job, std::to_string(id.number)});
  }
  if (open_.empty() || !open_.contains(id)) return;
  if (origin_.is_withheld(id)) return leave_run(id, out);
  runs_.erase(id);
  open_.erase(id);
  traces_.erase(id);
  out.persist.emplace_back(no_document_of(id));
}

void RestoredJobs::forget_former_stores(Effects& out) {
  for (const auto& former : former_) {
    out.persist.emplace_back(PutDocument{documents::named(documents::former_stores, former.store), {}});
  }
  for (const auto& [site, answer] : answers_) {
    out.persist.emplace_back(PutDocument{std::string(documents::excused_members) + site.value, {}});
  }
  former_.clear();
  traces_.clear();
  runs_.clear();
  witnessed_.clear();
  left_home_.clear();
  answers_.clear();
}

}  // namespace hansa
