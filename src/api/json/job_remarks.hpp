// What sbatch would have told its user at submission. It keeps quiet for tools, and the job keeps the words instead.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "hansa/types/job.hpp"
#include "hansa/types/reason.hpp"

namespace hansa::gateway {

// Why a job may be bound to its own site. Whether it is, the site decides after the submission.
struct HomeTies {
  std::string need;      // what follows "the job": "uses dask"
  std::string obstacle;  // what follows "its folder", should that not travel: "is a home folder"
};

struct JobRemarks {
  std::vector<std::string> lines;
  HomeTies ties;
};

// What the site made of a job's folder.
struct FolderVerdict {
  bool travels = false;  // or the job has none
  bool in_place = false;
  bool home_only = false;
  bool needs_met = false;  // at every site where it may run
};

FolderVerdict verdict_on(const JobRequest& request, const SiteName& origin);

// A need of HomeTies, and the modules that the job loads.
std::string with_modules(const std::string& need, const std::vector<std::string>& modules);

// Empty when nothing is surprising.
std::string folder_remark(const FolderVerdict& verdict, const HomeTies& ties);

Reason read_remarks(const nlohmann::json& value, JobRemarks& into);
void keep_remarks(const JobRemarks& remarks, JobRequest& request);
void remark_on_secrets_sent(const std::vector<std::string>& names, JobRequest& request);
void remark_on_secret_named(const std::string& name, JobRequest& request);
// The sentence for either of these two; empty when there is nothing to say.
std::string secrets_warning(const JobRequest& request, const SiteName& origin);
std::vector<std::string> remarks_of(const JobRequest& request, const SiteName& origin);

}  // namespace hansa::gateway
