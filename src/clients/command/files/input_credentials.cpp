#include "src/clients/command/files/input_credentials.hpp"

#include <algorithm>
#include <filesystem>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/translation.hpp"
#include "src/api/job_needs/job_needs.hpp"
#include "src/clients/command/files/fetch_report.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/files/files.hpp"
#include "src/files/inputs/pack_inputs.hpp"
#include "src/files/inputs/submission_folder.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {

// With sbatch the user can't name a file to send it anyway, because there --input is Slurm's option for standard input.
InputCredentials::InputCredentials(const SubmitForm& form, const std::string& base, bool withholds)
    : withholds_(withholds), is_strict_(form.strict), can_name_files_(!form.manner.numbers) {
  const auto& typed = form.only_typed();
  std::error_code error;
  const auto here = std::filesystem::current_path(error);
  chosen_ = real_path(here / (form.inputs.empty() ? typed.workdir : ""));
  base_from_here_ = (here / base).lexically_normal().lexically_relative(here);
  for (const auto& input : typed.inputs) {
    if (const auto globs = staging::parse_inputs(base, {input}))
      typed_.insert(typed_.end(), globs->begin(), globs->end());
  }
}

InputCredentials::InputCredentials(const std::string& folder, bool withholds)
    : withholds_(withholds), chosen_(real_path(std::filesystem::absolute(folder))) {}

bool InputCredentials::lies_in_site(const std::string& folder) {
  if (folder.size() <= 1 || path_is_within(chosen_, folder)) return false;
  if (const auto known = in_site_.find(folder); known != in_site_.end()) return known->second;
  return in_site_[folder] = staging::is_folder_of_site(folder) || lies_in_site(staging::parent_of(folder));
}

bool InputCredentials::may_hold_keys(const std::string& path, const std::string& real) {
  const auto below_chosen = path_is_within(real, chosen_) ? real.substr(chosen_.size()) : real;
  return staging::holds_secrets(path) || staging::holds_secrets(below_chosen) || staging::holds_git_password(real) ||
         lies_in_site(staging::parent_of(real));
}

// A file with keys is sent if --input names it, as ".aws" and "*.pem" do. "--input src" does not name src/.env.
bool InputCredentials::withholds(const std::string& path, const std::string& real) {
  const auto names_it = [&](const staging::Glob& glob) {
    return glob.pattern() == path || (staging::holds_secrets(glob.pattern()) && glob.matches(path));
  };
  if (!may_hold_keys(path, real) || std::ranges::any_of(typed_, names_it)) return false;
  found_.insert((std::filesystem::path(base_from_here_) / path).lexically_normal());
  return withholds_;
}

bool InputCredentials::withholds_below(const std::string& path, bool is_folder) {
  return !is_folder && withholds(path, real_path(chosen_ + "/" + path));
}

Status InputCredentials::tell() const {
  if (found_.empty()) return success();
  const auto names = some_paths({found_.begin(), found_.end()});
  if (!withholds_) {
    remark(
        tr("warning: these files may hold keys, and any site that runs the job can read them: {}. To keep them "
           "here, list them in .hansaignore",
           names));
    return success();
  }
  const auto text =
      can_name_files_ && !staging::leads_out(*found_.begin())
          ? tr("these files may hold keys, and stay here: {}. To send one, name it on the command line: {}", names,
               "--input " + staging::in_quotes(*found_.begin()))
          : tr("these files may hold keys, and stay here: {}. To send one, copy it to another name", names);
  if (is_strict_) return refusal(tr("{}. Nothing was submitted", text));
  remark(text);
  return success();
}

}  // namespace hansa::client
