// JobHome: what ties a job to the site where it was submitted: its user's account, its folder and its mail.
//
// Only the origin acts on it. A host takes nothing from a guest's JobHome but names and paths for the job's view.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "hansa/types/fields.hpp"
#include "hansa/types/money.hpp"

namespace hansa {

struct NamedOption {
  std::string name;
  std::string value;

  HANSA_FIELDS(name, value)
  bool operator==(const NamedOption&) const = default;
};

// What the origin notes at submission, to show it later. It is encoded as one text (option_texts.hpp).
struct HomeOptions {
  std::vector<NamedOption> repeated;  // further options that Slurm's commands show
  std::string array;                  // as typed, to submit it again
  std::string secrets_sent;           // names of variables that hosts can read
  std::string secret_named;           // a withheld variable that the script uses
  std::vector<std::string> remarks;
  std::string need, obstacle;  // as in HomeTies
  bool needs_met = false;      // every site where the job may run has what it needs
  std::string as_read;         // for the codec: a text of another release that these fields would not give back
  std::string service;         // the name under which its tasks serve (service.hpp); empty: none
  std::string health_path;     // of a service; empty: any answer shows that a replica is ready

  HANSA_FIELDS(repeated, array, secrets_sent, secret_named, remarks, need, obstacle, needs_met, as_read, service,
               health_path)
  bool operator==(const HomeOptions&) const = default;
};

inline constexpr const char* user_mounts_label = "hansa:mounts";
inline constexpr std::size_t mounts_per_job_max = 48;

// A folder, a file or a data set that a user shows to a job (docs/users/mounts.md).
struct Mount {
  std::string source{};   // on its user's machine: absolute, and without links
  std::string path{};     // as the job sees it
  std::string dataset{};  // a name, in place of a source
  bool writable = false;
  bool is_file = false;
  bool is_own_path = false;  // on its user's machine, the path leads to the source
  bool is_part = false;      // its files travel with the job's folder, or with another mount
  bool is_copied = false;    // they travel among the job's inputs, else as a volume
  bool stays = false;        // no other site may have them

  bool has_own_files() const { return dataset.empty() && !is_part; }
  bool is_volume() const { return has_own_files() && !is_copied; }

  HANSA_FIELDS(source, path, dataset, writable, is_file, is_own_path, is_part, is_copied, stays)
  bool operator==(const Mount&) const = default;
};

struct JobHome {
  // The submitter's local account, by the word of the kernel or of root. It reads and writes the folder. Empty: none.
  std::string account;
  bool runs_as_account = false;  // at home; else the job runs as the site's user for jobs
  // Submitted or requeued by a run that was not under that account. It gets no more of the account than that run had.
  bool confined = false;

  std::string folder;         // the submission folder, absolute; empty: the job has none
  std::string start_folder;   // absolute; the names of the streams are relative to it
  bool in_place = false;      // at home the job runs in the folder itself, else in a copy
  bool folder_stays = false;  // no copy is ever made: only the streams come back

  std::string mail_types;  // "BEGIN,END"
  std::string mail_user;
  std::uint32_t restarts = 0;  // by its user, or after a run of a job with a folder died

  // What Slurm's commands repeat of a submission.
  std::string command;
  std::string stdout_path;
  std::string stderr_path;
  std::string comment;
  std::string billing_account;
  std::string qos;
  Shared<HomeOptions> options;

  std::vector<std::string> withheld;  // variables that no other site gets

  // Whose job it is, beside its user's name (job_rights.hpp).
  std::uint64_t parent = 0;  // the number of the job that submitted it; 0: a person did
  bool family_only = false;  // another site had a say in it: wherever it runs, it speaks for its family only
  bool by_token = false;     // of a token that lacks the local account of its name
  bool by_namesake = false;  // and such an account existed

  std::string budget;                // that pays; empty: none
  std::uint64_t family = 0;          // the number of its first ancestor, where policy caps what descendants cost
  std::vector<CostCap> cost_caps{};  // those of its ancestors, then its own
  Amount run_cost_max = amount_max;  // of each run and task by itself; descendants do not inherit it

  // Of the submitting process, by its own word: the group counts only if the account is a member.
  std::uint32_t umask = 022;
  std::int64_t group = -1;

  std::string folder_id{};          // tells the folder from a later one at its path; empty: unknown
  std::uint64_t payload_bytes = 0;  // of an organisation's job, while the journal keeps its payload

  std::vector<Mount> mounts{};
  std::string users_home{};  // of a job with mounts: what ~ meant to its user
  // Folder and mounts lie where this site can't reach them. The user's command sent them, and merges the results.
  bool is_remote = false;
  std::string rental{};  // that --reservation names

  bool limits_each_run() const { return run_cost_max != amount_max; }
  bool has_cost_limit() const { return limits_each_run() || !cost_caps.empty(); }
  bool has_folder() const { return !folder.empty(); }
  bool folder_travels() const { return has_folder() && !folder_stays; }
  bool mounts_files() const { return std::ranges::any_of(mounts, &Mount::has_own_files); }
  bool copies_mounts() const { return std::ranges::any_of(mounts, &Mount::is_copied); }
  bool has_users_files() const { return has_folder() || mounts_files(); }
  bool sends_users_files() const { return folder_travels() || mounts_files(); }
  bool merges_results() const { return has_folder() || copies_mounts(); }
  // A run at home needs no copy of anything.
  bool sees_users_files() const { return !is_remote && (has_folder() ? in_place : runs_as_account); }

  // A bidder learns only where it would have to mount.
  JobHome for_bidders(bool with_folder) const {
    JobHome shown{.folder = with_folder ? folder : ""};
    for (const auto& mount : mounts) shown.mounts.push_back({.path = mount.path});
    return shown;
  }

  HANSA_FIELDS(account, runs_as_account, confined, folder, start_folder, in_place, folder_stays, mail_types, mail_user,
               restarts, command, stdout_path, stderr_path, comment, billing_account, qos, appended_group, options,
               appended_group, withheld, appended_group, parent, family_only, by_token, by_namesake, appended_group,
               umask, group, appended_group, folder_id, appended_group, budget, family, appended_group, cost_caps,
               appended_group, run_cost_max, appended_group, payload_bytes, appended_group, mounts, users_home,
               is_remote, appended_group, rental)
  bool operator==(const JobHome&) const = default;
};

}  // namespace hansa
