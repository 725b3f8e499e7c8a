// CheckpointPuller: at the origin, pulls a state of a run's checkpoint folder home. The state takes its place among the
// job's inputs, so that the next host fetches it with them.
//
// A state with a lost file is discarded: restarting a job is only slow, but resuming from half a state is wrong.
//
// Threading: only on the staging event loop.
#pragma once

#include <string>

#include "hansa/ports/staging.hpp"
#include "src/site/staging/transfer/puller.hpp"

namespace hansa::staging {

struct CheckpointPull : Pull {
  BringCheckpoint command;
  ManifestEntry list;  // names the chunks of the encoded manifest
  TransferProgress progress;
};

class CheckpointPuller final : public Puller<CheckpointPull> {
 public:
  CheckpointPuller(const Context& context, Downloads& downloads) : Puller(context, downloads) {}

  // Cancels pulls from the job's other runs, and, once this run is over, the pull of a different state of this run.
  void give_up_replaced_by(const BringCheckpoint& command);
  void start(const BringCheckpoint& command);
  // Releases the job's checkpoints: the copy at this site, and those that are being pulled.
  void drop(const JobId& job);
  // Releases the job's checkpoints, except this site's copy if `keeps_copy`, and resets its inputs to those submitted.
  void drop(const DropCheckpoint& command);

  void on_arrived(const RunKey& run, const ContentHash& hash, std::size_t bytes, bool is_last) override;

 private:
  struct NextInputs {
    EncodedPayload payload;
    std::uint64_t bytes = 0;
  };

  Result<Missing> plan(CheckpointPull& pull) override;
  void refuse(const Op& op, const Error& why) override { fail(op, reason_of(why)); }
  void bring_home(const Op& op) override;

  Result<Missing> hold(CheckpointPull& pull) const;
  void keep_copy(const RunKey& run, const JobPayload& payload) const;
  Result<NextInputs> next_inputs(const CheckpointPull& pull) const;
  void finish(const Op& op, const NextInputs& inputs);
  void fail(const Op& op, const Reason& problem);
};

}  // namespace hansa::staging
