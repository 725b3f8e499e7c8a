#include "src/site/staging/volumes/volume_stager.hpp"

#include <algorithm>

#include "messages/transfers.hpp"

namespace hansa::staging {

VolumeStager::VolumeStager(const VolumeOptions& options, VolumeStore& store, VolumeCache& cache, BulkSender& sender)
    : options_(options), store_(store), cache_(cache), sender_(sender) {}

void VolumeStager::stage(Order order) {
  const auto owner = name_of_owner(order.origin, order.owner);
  while (!order.volumes.empty() && !cache_.folder_of(owner, order.volumes.back()).empty()) {
    order.bytes_done += order.volumes.back().bytes;
    order.volumes.pop_back();
  }
  if (order.volumes.empty()) return order.on_end(success());
  join_transfer(std::move(order));
}

void VolumeStager::join_transfer(Order order) {
  const std::lock_guard lock(mutex_);
  if (is_stopping_) return;
  const auto& volume = order.volumes.back();
  for (auto& [number, transfer] : transfers_) {
    if (transfer.origin == order.origin && transfer.owner == order.owner && transfer.volume.hash == volume.hash &&
        transfer.volume.kind == volume.kind)
      return transfer.waiting.push_back(std::move(order));
  }
  const auto number = ++last_number_;
  const VolumeGet pattern{.request = number, .run = order.run, .volume = volume.hash};
  auto& transfer = transfers_[number] = {
      order.origin,       volume,     order.run,  std::make_shared<VolumeDownload>(sender_, order.origin, pattern),
      order.organisation, order.user, order.owner};
  const auto queue = order.origin == options_.self ? own_.of(root_as_operator(order.holder))
                                                   : guests_.of(order.holder.at(order.origin));
  transfer.waiting.push_back(std::move(order));
  queue.submit([this, number, &transfer] { carry_out(number, transfer); });
}

// Runs the transfer, and then continues or fails the orders that wait for it. An order tries again if the transfer was
// stopped, or if it was made in the name of another run, which has lost access to the volume.
void VolumeStager::carry_out(std::uint64_t number, Transfer& transfer) {
  const auto filled = fill_cache({options_, store_, cache_, *transfer.download, transfer.origin, transfer.volume,
                                  [&](std::uint64_t bytes) { report(transfer, bytes); }, transfer.organisation, false,
                                  transfer.user, transfer.owner});
  std::unique_lock lock(mutex_);
  const auto ended = transfers_.extract(number);
  lock.unlock();
  const bool lost_right = !filled && reason_of(filled.error()).code == ReasonCode::chunk_not_of_run;
  for (auto& order : ended.mapped().waiting) {
    if (filled) {
      order.bytes_done += order.volumes.back().bytes;
      order.volumes.pop_back();
    }
    const bool goes_on = filled || transfer.download->is_stopped() || (lost_right && order.run != transfer.run);
    goes_on ? stage(std::move(order)) : order.on_end(filled);
  }
}

void VolumeStager::report(const Transfer& transfer, std::uint64_t bytes) {
  std::vector<std::function<void()>> calls;
  std::unique_lock lock(mutex_);
  for (const auto& order : transfer.waiting)
    calls.emplace_back(std::bind_front(order.on_progress, order.bytes_done + bytes));
  lock.unlock();
  for (const auto& call : calls) call();
}

void VolumeStager::give_up(const RunKey& run) {
  std::list<Order> dropped;
  std::unique_lock lock(mutex_);
  for (auto& [number, transfer] : transfers_) {
    auto& waiting = transfer.waiting;
    const auto order = std::find_if(waiting.begin(), waiting.end(), [&](const Order& each) { return each.run == run; });
    if (order != waiting.end()) dropped.splice(dropped.end(), waiting, order);
    if (waiting.empty()) transfer.download->stop();
  }
  lock.unlock();
  for (const auto& order : dropped) order.on_end(internal_error(ReasonCode::transfer_run_given_up));
}

std::shared_ptr<VolumeDownload> VolumeStager::download_for(const SiteName& from, std::uint64_t request) {
  const std::lock_guard lock(mutex_);
  const auto found = transfers_.find(request);
  return found != transfers_.end() && found->second.origin == from ? found->second.download : nullptr;
}

void VolumeStager::on_link(const SiteName& peer, bool up) {
  const std::lock_guard lock(mutex_);
  for (const auto& [number, transfer] : transfers_) {
    if (transfer.origin == peer) transfer.download->on_link(up);
  }
}

void VolumeStager::stop() {
  std::unique_lock lock(mutex_);
  is_stopping_ = true;
  for (const auto& [number, transfer] : transfers_) transfer.download->stop();
  lock.unlock();
  guests_.stop();
  own_.stop();
}

}  // namespace hansa::staging
