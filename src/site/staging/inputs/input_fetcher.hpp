// InputFetcher: at the host, fetches the chunks that a run's inputs lack, and lays the files out in the run's folder.
//
// Chunks are requested in the order in which they are laid out. Each pass of laying out stops at the first chunk that
// has not arrived, so no worker ever waits for the network. Inputs that runs share are laid out once all have arrived.
//
// Threading: only on the staging event loop.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "hansa/ports/staging.hpp"
#include "src/files/unpack.hpp"
#include "src/site/staging/context.hpp"
#include "src/site/staging/inputs/shared_inputs.hpp"
#include "src/site/staging/operations.hpp"
#include "src/site/staging/transfer/chunk_listener.hpp"
#include "src/site/staging/transfer/progress.hpp"

namespace hansa::staging {

class InputFetcher final : public ChunkListener {
 public:
  InputFetcher(const Context& context, Downloads& downloads);

  void start(const FetchInputs& command);
  void drop(const RunKey& run) { fetches_.drop(run); }
  bool is_idle() const { return fetches_.empty(); }
  void cancel_all() { fetches_.cancel_all(); }

  void on_arrived(const RunKey& run, const ContentHash& hash, std::size_t bytes, bool is_last) override;
  void on_lost(const RunKey& run, const ContentHash& hash, const Reason& why) override;
  void on_not_stored(const RunKey& run, const ContentHash& hash, const Error& why) override;

 private:
  struct Fetch : Operation {
    FetchInputs command;
    Manifest manifest;  // once known
    bool has_manifest = false;
    bool is_folder_copy = false;
    bool is_streamed = false;              // files are laid out while chunks still arrive
    std::optional<SharedInputs> shared;    // until it has been tried
    Fd layer;                              // from which files are copied
    std::optional<Manifest> beside_layer;  // the run's own inputs, if the cache has all others
    TransferProgress progress;
    Unpacking layout;               // the progress of laying out
    int rounds = 0;                 // how often laying out restarted after a damaged chunk
    bool arrivals = false;          // more chunks arrived while a worker was laying out
    ChunkSizes unread;              // chunks that came and are not laid out yet
    std::set<ContentHash> read;     // chunks laid out, possibly before on_arrived() reports them
    std::optional<Reason> failure;  // reported once the running worker is done

    const Manifest& needed() const { return beside_layer ? *beside_layer : manifest; }
    TransferKey transfer() const { return {run, BundleSide::inputs}; }
  };
  using Op = std::shared_ptr<Fetch>;
  using Missing = std::vector<ContentHash>;

  void volumes_staged(const Op& op, const std::optional<InputsFailed>& failure);
  void ask_for_missing(const Op& op);
  Result<Missing> plan(Fetch& fetch) const;
  Result<Missing> hold(Fetch& fetch) const;
  void fetch_or_lay_out(const Op& op, const Missing& missing);
  void lay_out(const Op& op);
  Result<bool> unpack(const Op& op, bool all_came);
  UnpackOptions unpack_options(const Fetch& fetch) const;
  Result<bool> unpack_into(const std::string& folder, Fetch& fetch, ChunkSource& source) const;
  void count_backlog(const Op& op);
  void laid_out(const Op& op, const Result<bool>& done);
  void lay_out_again(const Op& op, const Reason& problem);
  void finish(const Op& op);
  void fail(const Op& op, const Reason& why);

  const Context& context_;
  Downloads& downloads_;
  Operations<Fetch> fetches_;
};

}  // namespace hansa::staging
