#include "src/site/staging/workspaces/workspace_host.hpp"

namespace hansa::staging {

void WorkspaceHost::on_get(const SiteName& from, const WorkspaceGet& get) {
  if (!seams_.directory.is_origin(from, get.run)) {
    seams_.sender.send(from, WorkspaceData{get.request, get.run, {}, Reason(ReasonCode::chunk_not_of_run)});
    return;
  }
  const std::lock_guard lock(mutex_);
  auto& packing = packings_[get.run];
  if (!packing) packing = std::make_shared<Packing>();
  if (packing->answer.request == get.request) {
    seams_.sender.send(from, packing->answer);
  } else if (!std::exchange(packing->is_busy, true)) {
    workers_.of(seams_.directory.holder_of_run(get.run)).submit([this, from, get, packing] {
      pack(from, get, *packing);
    });
  }
}

void WorkspaceHost::pack(const SiteName& origin, const WorkspaceGet& get, Packing& packing) {
  const auto work = seams_.current_folder_of(get.run, packing.cancelled);
  const auto hash = packing.pack(work, get.run, options_.limits, outputs_.store_of_guest(get.run));
  const std::lock_guard lock(mutex_);
  if (packing.cancelled) return;
  if (hash) outputs_.keep_instead(get.run, std::exchange(packing.kept, *hash), *hash);
  packing.is_busy = false;
  packing.answer = {get.request, get.run, hash ? *hash : ContentHash{}, hash ? Reason() : reason_of(hash.error())};
  seams_.sender.send(origin, packing.answer);
}

void WorkspaceHost::forget(const RunKey& run) {
  const std::lock_guard lock(mutex_);
  if (const auto gone = packings_.extract(run)) gone.mapped()->cancelled = true;
}

void WorkspaceHost::stop() {
  std::unique_lock lock(mutex_);
  for (const auto& [run, packing] : packings_) packing->cancelled = true;
  lock.unlock();
  workers_.stop();
}

}  // namespace hansa::staging
