// Warnings about a submission. Hansa's sbatch does not print them, since tools parse its output; the job stores them.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "hansa/types/job.hpp"
#include "hansa/types/reason.hpp"

namespace hansa::gateway {

// Why a job may have to stay at its own site. The site decides whether it does, after the submission.
struct HomeTies {
  std::string need;      // completes a sentence that begins "the job": "uses dask"
  std::string obstacle;  // why the folder can't travel; completes "its folder": "is a home folder"
};

struct JobRemarks {
  std::vector<std::string> lines;
  HomeTies ties;
};

// What the site decided about sending a job's folder to other sites.
struct FolderVerdict {
  bool travels = false;  // also true for a job without a folder
  bool in_place = false;
  bool home_only = false;
  bool needs_met = false;  // every site where the job may run has what it needs
};

FolderVerdict verdict_on(const JobRequest& request, const SiteName& origin);

// Appends the modules that the job loads to the text of a HomeTies::need.
std::string with_modules(const std::string& need, const std::vector<std::string>& modules);
// "calls perl, and loads …"
std::string with_last_need(const std::string& need, const std::string& last);

// Explains to the user where the job can run and why. Empty if the folder travels and the job needs nothing special.
std::string folder_remark(const FolderVerdict& verdict, const HomeTies& ties);

Reason read_remarks(const nlohmann::json& value, JobRemarks& into);
void keep_remarks(const JobRemarks& remarks, JobRequest& request);
void remark_on_secrets_sent(const std::vector<std::string>& names, JobRequest& request);
void remark_on_secret_named(const std::string& name, JobRequest& request);
// The warning for what remark_on_secrets_sent() or remark_on_secret_named() recorded; empty if none is needed.
std::string secrets_warning(const JobRequest& request, const SiteName& origin);
std::vector<std::string> remarks_of(const JobRequest& request, const SiteName& origin);

}  // namespace hansa::gateway
