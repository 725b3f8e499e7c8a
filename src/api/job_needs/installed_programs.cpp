#include "src/api/job_needs/installed_programs.hpp"

#include <algorithm>
#include <filesystem>

#include "hansa/types/site_abilities.hpp"
#include "src/api/job_needs/job_needs.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/api/json/usual_programs.hpp"
#include "src/base/os/slurm_commands.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

bool is_taken_for_granted(const std::string& name) {
  return gateway::is_base_utility(name) || is_python_name(name) || is_hansas_own(name);
}

// Also recognises the "#!/bin/sh" header that pip writes when the path of Python is too long for a #! line.
bool is_python_script(const std::string& text) {
  const auto first_line = text.substr(0, text.find('\n'));
  return text.starts_with("#!") && (first_line.contains("python") || text.starts_with("#!/bin/sh\n'''exec'"));
}

}  // namespace

bool is_hansas_own(const std::string& name) {
  return name == "hansa" || name.starts_with("hansa-") ||
         std::ranges::find(slurm_commands, name) != slurm_commands.end();
}

bool must_be_at_host(const std::string& path) {
  return is_among(staging::parent_of(path), " /bin /sbin /usr/bin /usr/sbin /usr/games /usr/local/bin ") &&
         !is_taken_for_granted(std::filesystem::path(path).filename());
}

bool needs_evidence(const std::string& path) {
  const std::string name = std::filesystem::path(path).filename();
  if (is_taken_for_granted(name) || gateway::is_extra_utility(name)) return false;
  return is_on_every_machine(path) || !is_python_script(small_text_file(path));
}

}  // namespace hansa::client
