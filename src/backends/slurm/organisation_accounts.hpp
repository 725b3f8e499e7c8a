// OrganisationAccounts: gives each organisation a local account that no other has meanwhile.
//
// A job on several nodes has no sandbox, so only its account keeps it from other organisations' files. An organisation
// keeps its account until another needs one, and at least while it has runs or results that are not home. Before the
// account changes hands, the folders and cached volumes of its runs are closed to it. The daemon can still read them.
//
// Each account has a record in the folder .accounts among the runs, so that the next daemon knows its holder.
// Threading: one thread, and only in the daemon that is in charge of the runs.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "hansa/ports/backend.hpp"
#include "src/backends/shared/account.hpp"
#include "src/backends/shared/disk/disk_rules.hpp"
#include "src/backends/shared/disk/run_folders.hpp"

namespace hansa {

// Refuses accounts that would not keep organisations apart, from each other or from `of_other_guests`.
Result<std::vector<Account>> resolve_organisation_accounts(const std::vector<std::string>& names,
                                                           const Account& of_other_guests);

class OrganisationAccounts {
 public:
  struct Site {
    RunFolders folders;
    std::function<FilesNeed(const RunKey&)> need;
  };

  OrganisationAccounts(const std::vector<Account>& accounts, Site site);

  // Returns the name of the account for the run's organisation. Fails while other organisations need all accounts.
  Result<std::string> take(const StartRun& command);
  // The organisations that hold the accounts, or nothing while one is free. This becomes PoolAccess::account_holders.
  std::optional<std::set<std::string>> holders_if_all_taken();

  // A job without a sandbox can submit further jobs to Slurm, which would outlast it. So Slurm is asked about these
  // accounts until two answers in a row list no job of theirs. The first may be older than the end of the last run.
  std::vector<std::string> accounts_in_doubt();
  void hear_of_batch_jobs(const std::vector<std::string>& asked, const std::set<std::string>& with_jobs);

 private:
  struct Slot {
    Account account;
    std::string holder = {};
    std::set<std::string> volumes = {};  // the cached volumes that the account may read
    std::set<RunKey> runs = {};          // the runs whose files may still be needed
    int empty_answers = 0;

    bool is_free() const { return holder.empty() || empty_answers >= 2; }
  };

  void load();
  Status save(const Slot& slot) const;
  std::optional<uid_t> user_of(const RunKey& run) const;
  bool has_runs(Slot& slot) const;
  Slot* find_free();
  bool clear(const Slot& slot) const;

  Site site_;
  std::string records_;
  std::vector<Slot> slots_;
  bool is_loaded_ = false;
};

}  // namespace hansa
