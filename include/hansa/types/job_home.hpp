// JobHome: what ties a job to the site where it was submitted: its user's account, its folder and its mail.
//
// Only the origin acts on these fields. A host uses only the names and paths, to show them to the job.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "hansa/types/fields.hpp"
#include "hansa/types/misses.hpp"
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
  std::string array;                  // the array option as typed, to submit the job again
  std::string secrets_sent;           // the names of secret variables that travel with the job, readable by its host
  std::string secret_named;           // a withheld variable that the script uses
  std::vector<std::string> remarks;
  std::string need, obstacle;  // why the job is tied to its home; see HomeTies
  bool needs_met = false;      // every site where the job may run has what it needs
  std::string as_read;  // the encoded text as read, if another release wrote it and these fields cannot reproduce it
  std::string service;  // the name under which its tasks serve (service.hpp); empty: none
  std::string health_path;                       // of a service; empty: any answer shows that a replica is ready
  std::optional<std::uint32_t> start_timeout_s;  // how long a replica may take to become ready
  bool is_sticky = false;                        // a key's requests stay at one replica
  std::vector<std::string> allowed_origins;      // of the web pages that may call the service

  HANSA_FIELDS(repeated, array, secrets_sent, secret_named, remarks, need, obstacle, needs_met, as_read, service,
               health_path, start_timeout_s, is_sticky, allowed_origins)
  bool operator==(const HomeOptions&) const = default;
};

inline constexpr const char* user_mounts_label = "hansa:mounts";
inline constexpr std::size_t mounts_per_job_max = 48;

// A folder, a file or a data set that a user shows to a job (docs/users/mounts.md).
struct Mount {
  std::string source{};   // the path on the user's machine: absolute, and without links
  std::string path{};     // the path at which the job sees it
  std::string dataset{};  // the name of a data set, instead of `source`
  bool writable = false;
  bool is_file = false;
  bool is_own_path = false;  // on the user's machine, `path` leads to `source`
  bool is_part = false;      // its files travel with the job's folder, or with another mount
  bool is_copied = false;    // its files travel among the job's inputs; false: as a volume
  bool stays = false;        // its files must not leave this site

  bool has_own_files() const { return dataset.empty() && !is_part; }
  bool is_volume() const { return has_own_files() && !is_copied; }

  HANSA_FIELDS(source, path, dataset, writable, is_file, is_own_path, is_part, is_copied, stays)
  bool operator==(const Mount&) const = default;
};

struct JobHome {
  // The submitter's local account, as the kernel or root reported it. The folder is accessed under it. Empty: none.
  std::string account;
  bool runs_as_account = false;  // at home the job runs as `account`; false: as the site's user for jobs
  // Set if another job that had no access to `account` submitted or requeued this job. This job gets none either.
  bool confined = false;

  std::string folder;         // the submission folder, absolute; empty: the job has none
  std::string start_folder;   // absolute; stdout_path and stderr_path are relative to it
  bool in_place = false;      // at home the job runs in the folder itself, else in a copy
  bool folder_stays = false;  // the folder is never copied: only stdout and stderr come back

  std::string mail_types;  // "BEGIN,END"
  std::string mail_user;
  std::uint32_t restarts = 0;  // Slurm's restart count: requeues, and reruns of a job with a folder

  // Details of the submission that Slurm's commands display.
  std::string command;
  std::string stdout_path;
  std::string stderr_path;
  std::string comment;
  std::string billing_account;
  std::string qos;
  Shared<HomeOptions> options;

  std::vector<std::string> withheld;  // variables that no other site gets

  // The next fields decide, together with the user's name, who owns the job (job_rights.hpp).
  std::uint64_t parent = 0;  // the number of the job that submitted it; 0: a person did
  bool family_only = false;  // another site could influence it, so it may act only on itself and its children
  bool by_token = false;     // submitted with a token that has no right to the local account of its user's name
  bool by_namesake = false;  // by_token, and a local account of that name existed

  std::string budget;                // the budget that pays; empty: none
  std::uint64_t family = 0;          // the number of its first ancestor, where policy caps what descendants cost
  std::vector<CostCap> cost_caps{};  // those of its ancestors, then its own
  Amount run_cost_max = amount_max;  // the limit for each single run or task; descendants do not inherit it

  // The client reports `umask` and `group` unverified, so `group` is used only if `account` is a member of that group.
  std::uint32_t umask = 022;
  std::int64_t group = -1;

  std::string folder_id{};          // tells the folder from a later one at the same path; empty: unknown
  std::uint64_t payload_bytes = 0;  // for an organisation's job: the payload's size, while the journal keeps it

  std::vector<Mount> mounts{};
  std::string users_home{};  // for a job with mounts: its user's home folder (~)
  // Folder and mounts lie where this site can't reach them. The user's command sent them, and merges the results.
  bool is_remote = false;
  std::string rental{};  // the rental that --reservation names
  Rare<MissRules> misses{};

  bool limits_each_run() const { return run_cost_max != amount_max; }
  bool has_cost_limit() const { return limits_each_run() || !cost_caps.empty(); }
  bool has_folder() const { return !folder.empty(); }
  bool folder_travels() const { return has_folder() && !folder_stays; }
  bool mounts_files() const { return std::ranges::any_of(mounts, &Mount::has_own_files); }
  bool copies_mounts() const { return std::ranges::any_of(mounts, &Mount::is_copied); }
  bool has_users_files() const { return has_folder() || mounts_files(); }
  bool sends_users_files() const { return folder_travels() || mounts_files(); }
  bool merges_results() const { return has_folder() || copies_mounts(); }
  // Whether a run at home works directly on its user's files, and so needs no copies.
  bool sees_users_files() const { return !is_remote && (has_folder() ? in_place : runs_as_account); }

  // The part that bidders may see: only the paths at which they would have to mount something.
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
               is_remote, appended_group, rental, appended_group, misses)
  bool operator==(const JobHome&) const = default;
};

}  // namespace hansa
