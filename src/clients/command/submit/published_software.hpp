// What the site's published system brings along for a job, so that the job's user need not send it.
#pragma once

#include <optional>

#include "src/clients/command/submit/job_survey.hpp"

namespace hansa::client {

// It asks the daemon only when a job names outside files or modules, or was watched. The daemon decides whether the job
// gets the system, but only the command can compare the system with the files that the job would use at this site.
class PublishedSoftware {
 public:
  PublishedSoftware(Daemon& daemon, const SubmitParts& parts, const JobSurvey& survey);

  // A file or module that the job would not find in the system as it is here; empty if there is none. If there is one,
  // the job must not run in the system, and nothing counts as published.
  const std::string& differing_path() const { return differing_path_; }
  // The findings whose files are not published.
  std::vector<Finding> beyond(std::vector<Finding> findings) const;
  bool has_all(const std::vector<std::string>& modules) const;
  // Appends the job's need of modules to words that complete "the job …".
  std::string with_modules(const std::string& need, const std::vector<std::string>& modules) const;

 private:
  void read_systems(Daemon& daemon);
  bool is_new(const std::string& path) const;
  bool differs(const Finding& finding) const;
  std::string first_difference(const Work& work, const JobSurvey& survey) const;
  std::string path_named_by_published_script(const Work& work, Surroundings around) const;

  std::set<std::string> folders_, modules_;
  std::optional<double> read_s_;  // when the oldest system was read
  std::string differing_path_;
};

// Whether this site has published a system. An older daemon has none.
bool has_published_system(Daemon& daemon);

}  // namespace hansa::client
