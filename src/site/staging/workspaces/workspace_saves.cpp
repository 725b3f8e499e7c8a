#include "src/site/staging/workspaces/workspace_saves.hpp"

#include <cstdlib>

#include "messages/datasets.hpp"
#include "messages/sessions.hpp"

namespace hansa::staging {

void WorkspaceSaves::open(const OpenWorkspace& command) {
  openers_.of(holder_of(*command.request)).submit([this, command] {
    const auto newest = seams_.workspaces->open(command);
    give_up_outdated();
    const auto remark = newest ? seams_.workspaces->remark_on(*command.request, *newest) : Reason();
    seams_.handler.on_event(newest ? WorkspaceOpened{command.run.job, *newest, {}, remark}
                                   : WorkspaceOpened{command.run.job, {}, reason_of(newest.error())});
  });
}

void WorkspaceSaves::save_running() {
  if (seams_.workspaces == nullptr) return;
  give_up_outdated();
  for (const auto& [run, host] : seams_.workspaces->running()) save(run, host);
}

void WorkspaceSaves::save(const RunKey& run, const SiteName& host, Done done) {
  const std::lock_guard lock(mutex_);
  const auto saving = saving_of(run, host);
  if (done) saving->done = std::move(done);
  begin(saving);
}

std::shared_ptr<WorkspaceSaves::Saving> WorkspaceSaves::saving_of(const RunKey& run, const SiteName& host) {
  auto& saving = savings_[run];
  if (!saving) {
    saving = std::make_shared<Saving>();
    saving->run = run;
    saving->host = host;
  }
  return saving;
}

// Each host has its own queue, so one that is away holds up no other.
void WorkspaceSaves::begin(const std::shared_ptr<Saving>& saving) {
  if (std::exchange(saving->is_busy, true)) return;
  workers_.of(seams_.directory.holder_of_run(saving->run).at(saving->host)).submit([this, saving] { work(*saving); });
}

Status WorkspaceSaves::catch_up(const RunKey& run, const SiteName& host, Duration patience) {
  std::unique_lock lock(mutex_);
  if (host.empty() && !savings_.contains(run)) return success();
  const auto saving = saving_of(run, host);
  const auto place = ++saving->awaited;
  begin(saving);
  if (!changed_.wait_for(lock, patience, [&] { return saving->served >= place || saving->cancelled; }))
    return overloaded(ReasonCode::workspace_still_saved);
  return saving->problem.empty() ? success() : refusal(saving->problem);
}

// Retries a save that someone waits for. It can fail briefly: a host that restarts forgets what it has packed, and the
// files of a run that ends meanwhile move from its private disk to its folder.
void WorkspaceSaves::work(Saving& saving) {
  constexpr int tries_max = 3;
  std::unique_lock lock(mutex_);
  do {
    const auto done = std::exchange(saving.done, {});
    const auto awaited = saving.awaited;
    const int tries = done || saving.served < awaited ? tries_max : 1;
    lock.unlock();
    auto saved = save_once(saving);
    const bool is_over_quota = !saved && reason_of(saved.error()).code == ReasonCode::volume_quota;
    if (is_over_quota && seams_.workspaces->drop_older_versions(saving.run)) saved = save_once(saving);
    for (int tried = 1; !saved && saved.error().kind != ErrorKind::refused && tried < tries; ++tried)
      saved = save_once(saving);
    if (done && !is_stopping_) done(saved);
    lock.lock();
    saving.problem = saved ? Reason() : reason_of(saved.error());
    saving.served = done ? saving.awaited : awaited;
    changed_.notify_all();
    if (done) savings_.erase(saving.run);
  } while (saving.done || saving.served < saving.awaited);
  saving.is_busy = false;
}

Result<Volume> WorkspaceSaves::save_once(Saving& saving) {
  const auto& run = saving.run;
  if (is_stopping_ || saving.cancelled || !seams_.workspaces->may_save(run))
    return refusal(ReasonCode::workspace_passed_on);
  auto request = *seams_.request_of(run.job);
  const auto hash = saving.host == options_.self ? saving.pack(seams_.current_folder_of(run, saving.cancelled), run,
                                                               options_.limits, users_.of(seams_.owner_of(request)))
                                                 : ask_host(saving);
  if (!hash) return hash.error();
  if (hash->is_zero()) return Volume{};
  request.volumes.push_back(saving.saved);
  auto volume = outputs_.fetch(run, saving.host, *hash, request, saving.cancelled);
  if (volume) volume = seams_.workspaces->add(run, *volume);
  if (volume) saving.saved = *volume;
  return volume;
}

// The request number is random, because a counter would repeat after a restart and get the host's cached answer.
Result<ContentHash> WorkspaceSaves::ask_host(Saving& saving) {
  WorkspaceGet get{.run = saving.run};
  ::arc4random_buf(&get.request, sizeof get.request);
  std::unique_lock lock(mutex_);
  saving.request = get.request;
  saving.answer.reset();
  do {
    lock.unlock();
    seams_.sender.send(saving.host, get);
    lock.lock();
  } while (!changed_.wait_for(lock, std::chrono::seconds(1), [&] { return saving.cancelled || saving.answer; }));
  if (!saving.answer) return refusal(ReasonCode::workspace_passed_on);
  if (saving.answer->problem.empty()) return saving.answer->volume;
  return make_error(ErrorKind::internal, saving.answer->problem.why());
}

void WorkspaceSaves::on_data(const SiteName& from, const WorkspaceData& data) {
  const std::lock_guard lock(mutex_);
  const auto found = savings_.find(data.run);
  if (found == savings_.end() || found->second->host != from || found->second->request != data.request) return;
  found->second->answer = data;
  changed_.notify_all();
}

void WorkspaceSaves::give_up(const RunKey& run) {
  const std::lock_guard lock(mutex_);
  const auto gone = savings_.extract(run);
  if (!gone) return;
  gone.mapped()->cancelled = true;
  if (gone.mapped()->is_busy) outputs_.give_up(run);
  changed_.notify_all();
}

void WorkspaceSaves::give_up_outdated() {
  std::unique_lock lock(mutex_);
  const auto all = savings_;
  lock.unlock();
  for (const auto& [run, saving] : all) {
    if (is_stopping_ || !seams_.workspaces->may_save(run)) give_up(run);
  }
}

Reason WorkspaceSaves::problem_of(const RunKey& run) {
  const std::lock_guard lock(mutex_);
  const auto found = savings_.find(run);
  return found == savings_.end() ? Reason() : found->second->problem;
}

void WorkspaceSaves::stop() {
  is_stopping_ = true;
  openers_.stop();
  give_up_outdated();
  workers_.stop();
}

}  // namespace hansa::staging
