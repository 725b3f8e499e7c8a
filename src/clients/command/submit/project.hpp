// The project of the current folder: its hansa.toml, and which outside files its user has agreed to send.
//
// That file and a script may have come from anybody, so the consent is kept in ~/.config/hansa/consent. It names real
// paths, so a link that is redirected to other files needs new consent.
//
// Consent belongs to those paths, and holds for all of the user's projects. It is also recorded for the project in
// which it was given. Only that record has files with keys, and what the user agreed to under release 0.5.0.
#pragma once

#include <set>

#include "src/api/job_options/work.hpp"
#include "src/clients/command/http/daemon.hpp"
#include "src/clients/command/submit/consent_record.hpp"
#include "src/clients/command/submit/project_file.hpp"

namespace hansa::client {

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
  // What the user has agreed to only in other projects. Unlike recorded(), it searches no file for new keys.
  Consent agreed_elsewhere() const;
  std::set<std::string> settings_with_new_keys() const;
  Status record_consent(const std::vector<MountForm>& mounts) const;
  // Other projects keep only the consent that was given in them. Returns false if there was no consent for all
  // projects.
  bool forget_consent() const;
  // Exists if the user has agreed, for all projects, to second runs and to sending personal settings. It lists the
  // settings that the user has added because a run missed them.
  ConsentRecord standing_record() const;
  std::string evidence_path() const { return record_path() + ".evidence"; }

 private:
  std::string record_path() const;
  ConsentRecord own_record() const { return ConsentRecord(record_path()); }
  ConsentRecord users_record() const;
  bool travels_anyway(const std::string& path) const;

  std::string current_;
  ProjectFile file_;
};

std::string as_shell_word(const std::string& word);

// The command to suggest to the user, such as "hansa prepare job.sh".
std::string prepare_command(const Work& work, const std::string& option = {});
// The same for a job that is being submitted. It names no temporary script, which is gone when the user reads the
// advice.
std::string advised_command(const Work& work, const std::string& option = {});
// The options of hansa prepare that watch this job: "--run", and the typed options that change what the job does.
std::string options_to_watch(const SubmitForm& form);

}  // namespace hansa::client
