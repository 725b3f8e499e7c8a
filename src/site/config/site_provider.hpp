// What this site's system gives to jobs: what the daemon's machine has, and what the operator's labels declare.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "hansa/types/provisions.hpp"

namespace hansa {

struct SystemSurvey {
  bool is_local = false;  // jobs see this machine's /usr; false: only labels count
  std::string time_zone = "UTC";
  std::set<std::string> locales = {};  // by their normal names
  std::string mpi_default = {};
};

// Reads the time zone and the locales of this machine.
SystemSurvey survey_this_machine();

// The name in `zones` of the zone that the file `localtime` describes, or unnamed_zone. A missing file means UTC.
std::string zone_of_file(const std::string& localtime, const std::string& zones);

class SiteProvider final : public Provider {
 public:
  SiteProvider(SystemSurvey survey, const std::vector<std::string>& labels);

  std::string first_lacking(const std::vector<std::string>& provisions) const override;
  std::string time_zone() const override { return survey_.time_zone; }
  std::string mpi_default() const override { return survey_.mpi_default; }

 private:
  // `open_folders` remembers the folders that were checked for earlier paths.
  bool provides(const std::string& provision, std::set<std::string>& open_folders) const;
  bool has_path(const std::string& path, std::set<std::string>& open_folders) const;

  SystemSurvey survey_;
  std::vector<std::string> declared_paths_;
};

}  // namespace hansa
