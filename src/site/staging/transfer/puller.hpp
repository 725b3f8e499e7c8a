// Puller: the common steps by which an origin fetches results or a checkpoint from the host of its run.
//
// It fetches the list of files first, and then their chunks. No other site can take these files, so a pull waits for an
// unreachable host and for room on a full disk. A chunk that can't be had is noted as lost, and the others still come.
//
// Threading: only on the staging event loop, except plan().
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "hansa/types/reason.hpp"
#include "src/site/staging/context.hpp"
#include "src/site/staging/operations.hpp"
#include "src/site/staging/store/holders.hpp"
#include "src/site/staging/transfer/chunk_listener.hpp"
#include "src/site/staging/transfer/progress.hpp"

namespace hansa::staging {

struct Pull : Operation {
  SiteName host;
  ContentHash outputs;  // the list of the run's results
  Manifest manifest;    // once known
  bool has_manifest = false;
  std::map<ContentHash, Reason> lost;   // the chunks that can't be had, with the reason for the user
  std::map<ContentHash, int> unstored;  // how often this site's disk failed to take a chunk

  void lose(const ContentHash& hash, const Reason& why) {
    lost.emplace(hash, quoting({ReasonCode::file_lost, {{"site", host.value}}}, "why", why));
  }
  // Whether to retry: always on a full disk, but only a few times after disk errors.
  bool is_worth_retrying(const Error& error) {
    if (error.kind == ErrorKind::overloaded) return true;
    return error.kind == ErrorKind::internal && ++disk_failures < disk_failures_max;
  }
};

template <class Kind>
class Puller : public ChunkListener {
 public:
  std::shared_ptr<const Pull> pull_of(const RunKey& run) const { return pulls_.find(run); }
  // Whether the run's pull was given up, but a worker still has it.
  bool is_ending(const RunKey& run) const {
    const auto pull = pull_of(run);
    return pull && pull->cancelled;
  }
  void give_up(const RunKey& run) {
    if (pull_of(run)) pulls_.drop(run);
  }
  bool is_idle() const { return pulls_.empty(); }
  void cancel_all() { pulls_.cancel_all(); }

  SiteName peer_of(const RunKey& run) const {
    const auto pull = pull_of(run);
    return pull ? pull->host : SiteName{};
  }

  void on_arrived(const RunKey& run, const ContentHash&, std::size_t, bool is_last) override {
    if (const auto op = pulls_.find(run); op && is_last) all_came(op);
  }

  void on_lost(const RunKey& run, const ContentHash& hash, const Reason& why) override {
    do_without(run, hash, quoting({ReasonCode::file_lost, {{"site", peer_of(run).value}}}, "why", why));
  }

  void on_not_stored(const RunKey& run, const ContentHash& hash, const Error& why) override {
    const auto op = pulls_.find(run);
    if (op == nullptr || why.kind != ErrorKind::internal) return;
    op->disk_failures = std::max(op->disk_failures, ++op->unstored[hash]);  // the worst count applies to all chunks
    if (op->disk_failures >= disk_failures_max)
      do_without(run, hash, quoting(ReasonCode::file_not_stored, "error", reason_of(why)));
  }

 protected:
  using Op = std::shared_ptr<Kind>;
  using Missing = std::vector<ContentHash>;

  Puller(const Context& context, Downloads& downloads)
      : context_(context),
        pulls_(context.workers, context.options.retry_after, [this](const RunKey& run) { release(run); }),
        downloads_(downloads) {}

  // Runs on a worker. Returns the missing chunks: first those of the list, and at a later call those of its files.
  virtual Result<Missing> plan(Kind& pull) = 0;
  // Called when plan() has failed for good.
  virtual void refuse(const Op& op, const Error& why) = 0;
  // Called once every chunk is here or lost.
  virtual void bring_home(const Op& op) = 0;

  bool is_here(const Pull& pull) const { return pull.host == context_.options.self; }

  void ask_for_missing(const Op& op) {
    pulls_.in_background(
        op, context_.file_workers(op->run), [this, op] { return plan(*op); },
        [this, op](const Result<Missing>& missing) { planned(op, missing); });
  }

  // Syncs the files and then calls `then`, because the host will soon delete its copy. If the sync fails, the lost
  // chunks are fetched again first.
  void make_durable(const Op& op, FilesToSync files, std::function<void()> then) {
    auto synced = [this, op, then = std::move(then)](const Status& status) {
      if (status.ok()) return then();
      op->has_manifest = false;
      op->lost.clear();
      pulls_.retry(op, [this, op] { ask_for_missing(op); });
    };
    context_.sync.sync(std::move(files), pulls_.hand_over(op, std::move(synced)));
  }

  const Context& context_;
  Operations<Kind> pulls_;

 private:
  void planned(const Op& op, const Result<Missing>& missing) {
    if (!missing.ok() && op->is_worth_retrying(missing.error()))
      return pulls_.retry(op, [this, op] { ask_for_missing(op); });
    if (!missing.ok()) return refuse(op, missing.error());
    if (!missing->empty() && !is_here(*op))
      return downloads_.want({op->run, BundleSide::outputs}, op->host, *missing, chunk_sizes_of(op->manifest),
                             context_.seams.directory.holder_of_run(op->run));
    for (const auto& hash : *missing) op->lose(hash, ReasonCode::part_damaged);
    bring_home(op);
  }

  void do_without(const RunKey& run, const ContentHash& hash, const Reason& why) {
    const auto arrival = downloads_.give_up({run, BundleSide::outputs}, hash);
    const auto op = pulls_.find(run);
    if (op == nullptr) return;
    op->lost.emplace(hash, why);
    if (arrival.complete) all_came(op);
  }

  // Called when every requested chunk has arrived or is lost. If only the list has come, its files are next.
  void all_came(const Op& op) {
    op->has_manifest || op->lost.contains(op->outputs) ? bring_home(op) : ask_for_missing(op);
  }

  void release(const RunKey& run) {
    downloads_.drop({run, BundleSide::outputs});
    context_.bundles.drop(pull_holder(run));
  }

  Downloads& downloads_;
};

}  // namespace hansa::staging
