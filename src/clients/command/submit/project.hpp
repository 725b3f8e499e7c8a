// The project of the current folder: its hansa.toml, and which files outside its user has agreed to send.
//
// That file and a script may have come from anybody, so the consent is kept in ~/.config/hansa/consent. It names real
// paths: a link that is turned to other files needs it anew.
#pragma once

#include <map>
#include <set>

#include "src/api/job_options/work.hpp"
#include "src/clients/command/http/daemon.hpp"
#include "src/clients/command/submit/project_file.hpp"

namespace hansa::client {

using Consent = std::map<std::string, bool>;  // by real path: whether results may be written there

bool covers(const Consent& consent, const std::string& real, bool is_written);

// A home folder, one that holds a home, one that all users share, or one with keys.
bool is_private_folder(const std::string& folder);

class Project {
 public:
  static Result<Project> of_current_folder();

  const ProjectFile& file() const { return file_; }

  // Adds what no option, directive or variable has said.
  Status complete(SubmitForm& form) const;
  // For the jobs that this one submits from a copy, which lacks a file above the folder.
  void pass_on(nlohmann::ordered_json& job) const;
  // Marks the mounts that may leave. Returns the others, and the image files that lack consent, without a path.
  std::vector<MountForm> check_consent(SubmitForm& form) const;
  // SubmitMounts keeps a job at home for a mount without that mark, or refuses it. This does the same for the image.
  Status enforce_consent(Daemon& daemon, const Work& work, SubmitForm& form) const;

  // The folder whose files a script may send unasked: the current one, or its own if the current one is a home folder.
  std::string own_folder(const Work& work) const;

  Consent recorded() const;
  // Settings that had no key when their user agreed, and have one now. Their consent has ended.
  std::set<std::string> settings_with_new_keys() const;
  Status record_consent(const std::vector<MountForm>& mounts) const;
  // And the evidence.
  void forget_consent() const;
  std::string evidence_path() const { return record_path() + ".evidence"; }

 private:
  std::string record_path() const;
  bool travels_anyway(const std::string& path) const;

  std::string current_;
  ProjectFile file_;
};

Status write_record(const std::string& path, const std::string& text);

std::string as_shell_word(const std::string& word);

// "hansa prepare job.sh"
std::string prepare_command(const Work& work, const std::string& option = {});
// "--run", with the typed options without which the job would do something else.
std::string options_to_watch(const SubmitForm& form);

}  // namespace hansa::client
