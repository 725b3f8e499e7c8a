// An environment that comes from another site, fitted to the account and the machine where the job runs.
//
// At home everything travels as it is. Elsewhere the submitter's home folder, terminal and agents do not exist. What
// the user gave by name (--export XDG_CACHE_HOME=/scratch/x) is meant for the job and stays.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace hansa {

struct HostAccount {
  std::string user;
  std::string shell;
};

// Removes the variables of the submitter's session, and sets USER, LOGNAME and SHELL to the host's account. HOME and
// TMPDIR are removed, because the backend sets them.
void fit_to_host(const HostAccount& account, std::map<std::string, std::string>& environment);

// An image's variables override those that the user did not give by name.
void fit_to_image(const std::map<std::string, std::string>& of_image, std::map<std::string, std::string>& environment);

// The variables that win over an image's: those that the user gave by name.
std::vector<std::string> named_variables(const std::map<std::string, std::string>& environment);

// The variables that list folders which may not exist on this host (search_paths.hpp).
std::vector<std::string> search_paths_in(const std::map<std::string, std::string>& environment);

}  // namespace hansa
