// The project of the current folder: its hansa.toml, and which outside files its user has agreed to send.
//
// That file and a script may have come from anybody, so the consent is kept in ~/.config/hansa/consent. It names real
// paths, so a link that is redirected to other files needs new consent.
#pragma once

#include <map>
#include <set>

#include "src/api/job_options/work.hpp"
#include "src/clients/command/http/daemon.hpp"
#include "src/clients/command/submit/project_file.hpp"

namespace hansa::client {

using Consent = std::map<std::string, bool>;  // by real path: whether results may be written there

bool covers(const Consent& consent, const std::string& real, bool is_written);

// Whether the folder is a home folder, holds one, is shared by all users, or holds keys.
bool is_private_folder(const std::string& folder);

class Project {
 public:
  static Result<Project> of_current_folder();

  const ProjectFile& file() const { return file_; }

  // Fills in from hansa.toml whatever no option, directive or variable has set.
  Status complete(SubmitForm& form) const;
  // Passes the image and setup on to jobs that this job submits, as hansa.toml may lie above the folder that is sent.
  void pass_on(nlohmann::ordered_json& job) const;
  // Sets has_consent on the mounts that may be sent. Returns the mounts and image files (empty `path`) that may not.
  std::vector<MountForm> check_consent(SubmitForm& form) const;
  // Keeps the job at home, or refuses it, if its image file lacks consent. SubmitMounts does the same for mounts.
  Status enforce_consent(Daemon& daemon, const Work& work, SubmitForm& form) const;

  // The folder that a script may send without consent: the current one, or the script's if the current one is private.
  std::string own_folder(const Work& work) const;

  Consent recorded() const;
  // The files of settings that have gained a password or key since the user agreed. That ends the consent for them.
  std::set<std::string> settings_with_new_keys() const;
  Status record_consent(const std::vector<MountForm>& mounts) const;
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

// The command to suggest to the user, such as "hansa prepare job.sh".
std::string prepare_command(const Work& work, const std::string& option = {});
// The same for a job that is being submitted. It names no temporary script, which is gone when the user reads the
// advice.
std::string advised_command(const Work& work, const std::string& option = {});
// The options of hansa prepare that watch this job: "--run", and the typed options that change what the job does.
std::string options_to_watch(const SubmitForm& form);

}  // namespace hansa::client
