#include "actors/store_actor.hpp"
#include "src/base/log/log.hpp"
#include "src/base/os/thread_name.hpp"

#include <malloc.h>
namespace hansa {

StoreActor::StoreActor(caf::actor_config& config, SitePorts ports, std::shared_ptr<Addresses> addresses,
                       std::shared_ptr<Committer> committer, std::shared_ptr<Outbox> outbox)
    : Actor(config),
      ports_(std::move(ports)),
      addresses_(std::move(addresses)),
      committer_(std::move(committer)),
      outbox_(std::move(outbox)) {}

caf::behavior StoreActor::make_behavior() {
  name_this_thread("journal");
  look_at_disk();
  return {
      [this](const CommitWaiting&) {
        if (!stuck_) commit();
      },
      [this](const TryDiskAgain&) { commit(); },
      [this](const LookAtDisk&) { look_at_disk(); },
  };
}

void StoreActor::commit() {
  const auto written = committer_->commit();
  const bool was_stuck = std::exchange(stuck_, written.outcome == Committer::Outcome::disk_full);
  switch (written.outcome) {
    case Committer::Outcome::idle:
      return;
    case Committer::Outcome::failed:
      return quit(actor_failure());
    case Committer::Outcome::disk_full:
      look_at_disk();
      return tell_self(TryDiskAgain{}, std::chrono::seconds(1));
    case Committer::Outcome::committed:
      if (was_stuck) look_at_disk();
      outbox_->persisted(written.through);
      // Everything that waits in the mailbox is in the next group already.
      if (committer_->has_waiting()) tell_self(CommitWaiting{});
  }
}

void StoreActor::look_at_disk() {
  const auto free = ports_.disk_free();
  const bool full = stuck_ || free < ports_.disk_free_min;
  if (told_full_.value_or(false) != full) {
    if (full) {
      log_event(LogSeverity::error, "disk_full",
                {{"bytes_free", std::to_string(free)},
                 {"text", "the site accepts no jobs and makes no bids until there is room; nothing is lost"}});
    }
    if (!full) log_event(LogSeverity::warn, "disk_has_room", {{"bytes_free", std::to_string(free)}});
  }
  told_full_ = full;
  addresses_->tell(Role::controller, DiskState{.full = full, .bytes_free = free});
  if (stuck_) return;
  // What a journal is read by, or thousands of jobs at once leave, is a quarter of the heap.
  if (committer_->rest()) malloc_trim(0);
  tell_self(LookAtDisk{}, std::chrono::seconds(2));
}

}  // namespace hansa
