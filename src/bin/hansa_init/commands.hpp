// The commands of hansa-init. Each prints its answer or its error, and returns the program's exit code.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/result.hpp"

namespace hansa {

int create_site(const std::vector<std::string>& arguments);

int check_policy_file(const std::string& path);
int verify_audit(const std::vector<std::string>& words);
int verify_bill(const std::string& path, const std::vector<std::string>& keys);

int back_up_to_file(const std::string& file, const std::string& folder);
int back_up_to_folder(const std::string& config_path, const std::string& backup_folder);
int try_backup(const std::string& path, const std::string& folder);
int restore(const std::string& path, const std::string& folder);
int accept_moved(const std::string& folder);
int allow_takeover(const std::string& folder);

int fail(const Error& error);
// The path of hansad.toml in a site's folder. An empty `folder` stands for that of the hansad service.
std::string config_in(const std::string& folder);

}  // namespace hansa
