// ResultPuller: at the origin, pulls the results of a run home, and writes them to the job's submission folder.
//
// A result that can't be fetched is left out and reported with its reason. All other results still come home.
//
// Threading: only on the staging event loop.
#pragma once

#include <string>

#include <set>
#include "hansa/ports/staging.hpp"
#include "src/site/staging/results/collect.hpp"
#include "src/site/staging/results/earlier_runs.hpp"
#include "src/site/staging/results/recollect.hpp"
#include "src/site/staging/transfer/progress.hpp"
#include "src/site/staging/transfer/puller.hpp"

namespace hansa::staging {

struct ResultPull : Pull {
  PullOutputs command;
  MissingResults missing;
  std::uint64_t conflicts = 0;
  std::optional<std::vector<Volume>> datasets;  // set once the output data sets have been fetched
  Reason remark;                                // tells the user of conflicts, data sets and the workspace
  HandedOn handed_on;
  TransferProgress progress;

  bool hands_on() const { return command.ended_early && command.request->hands_files_on(); }
};

class ResultPuller final : public Puller<ResultPull> {
 public:
  ResultPuller(const Context& context, Downloads& downloads, Recollector& recollector);

  void start(const PullOutputs& command);
  // Releases the job's results, both those at this site and those that are being pulled.
  void drop(const JobId& job);
  // Releases the manifests that are kept across the job's runs.
  void drop_of_all_runs(const JobId& job);

 private:
  void on_arrived(const RunKey& run, const ContentHash& hash, std::size_t bytes, bool is_last) override;
  Result<Missing> plan(ResultPull& pull) override;
  void refuse(const Op& op, const Error& why) override;
  void bring_home(const Op& op) override;

  BundleLimits leave_out_surplus(ResultPull& pull, Manifest& results) const;
  void narrow_to_fit(ResultPull& pull, Manifest& changes) const;
  Status add_to_earlier_runs(ResultPull& pull) const;
  WantedOutputs wanted_by(const JobId& job) const;
  void leave_out_lost(ResultPull& pull) const;
  bool take_earlier_outputs(ResultPull& pull) const;
  void kept(const Op& op, const Status& status);
  void write_to_folder(const Op& op);
  bool awaits_interrupted(const ResultPull& pull);
  void written(const Op& op, const Result<WrittenBack>& result);
  void save_workspace(const Op& op);
  void bring_datasets(const Op& op);
  void finish(const Op& op);

  Recollector& recollector_;
  std::set<RunKey> interrupted_;  // the runs whose write-back began before the last restart
};

}  // namespace hansa::staging
