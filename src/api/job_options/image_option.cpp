#include "src/api/job_options/image_option.hpp"

#include <unistd.h>

#include <map>
#include <set>
#include <sstream>

#include "src/api/job_options/directives.hpp"
#include "src/base/os/find_program.hpp"
#include "src/files/images/reference.hpp"

namespace hansa::client {
namespace {

constexpr std::string_view pyxis_option = "--container-image";

class StepImages {
 public:
  void read(const std::vector<std::string>& words) {
    for (const auto& word : words) {
      if (word != "\\") take(word);
    }
    if (words.empty() || words.back() != "\\") in_srun_ = wants_value_ = false;
  }
  std::string only_one() const { return images_.size() == 1 ? *images_.begin() : ""; }

 private:
  void take(const std::string& word) {
    const auto equals = word.find('=');
    const auto name = word.substr(0, equals);
    if (wants_value_) images_.insert(expanded(word));
    wants_value_ = in_srun_ && word == pyxis_option;
    in_srun_ = in_srun_ || word.ends_with("srun");
    if (equals == std::string::npos) return;
    if (in_srun_ && name == pyxis_option) images_.insert(expanded(word.substr(equals + 1)));
    variables_["$" + name] = variables_["${" + name + "}"] = word.substr(equals + 1);
  }

  std::string expanded(const std::string& word) const {
    const auto known = variables_.find(word);
    return known == variables_.end() ? word : known->second;
  }

  std::map<std::string, std::string> variables_;
  std::set<std::string> images_;
  bool in_srun_ = false;
  bool wants_value_ = false;
};

// Expands a leading variable or ~, as in "$HOME/a.sqsh", "${IMAGES}/a.sqsh" or "~/a.sqsh".
std::string with_folder_spelled_out(const std::string& path) {
  const auto slash = path.find('/');
  if (slash == std::string::npos || (!path.starts_with('$') && !path.starts_with("~/"))) return path;
  std::string name = path.starts_with('~') ? "HOME" : path.substr(1, slash - 1);
  std::erase_if(name, [](char letter) { return letter == '{' || letter == '}'; });
  const auto folder = name == "PWD" || name == "SLURM_SUBMIT_DIR" ? "." : from_environment(name.c_str());
  return folder.empty() ? path : folder + path.substr(slash);
}

}  // namespace

Status set_image(const std::string& value, SubmitForm& form) {
  if (const auto image = images::parse_reference(value); !image) return image.error();
  form.image = value;
  return success();
}

Status set_image_workdir(const std::string& value, SubmitForm& form) {
  form.passed_through.image_workdir = value.empty() ? std::nullopt : std::optional(value);
  return success();
}

Status set_setup(const std::string& value, SubmitForm& form) {
  auto& lines = form.passed_through.setup.emplace();
  for (std::size_t at = 0; at < value.size(); ++at) {
    const bool ends_line = at + 1 == value.size() || value[at + 1] == '\n';
    if (value[at] != '\r' || !ends_line) lines += value[at];
  }
  return success();
}

// Looks at all lines, not only those with srun, because scripts also gather srun's options in variables and arrays.
bool steps_have_flag(std::string_view script, std::string_view flag) {
  if (!script.contains(flag)) return false;
  for (const auto& line : split(std::string(script), '\n')) {
    std::istringstream words(line);
    for (std::string word; words >> word && !word.starts_with('#') && !word.ends_with("sbatch");) {
      if (word.substr(0, word.find_last_not_of("\"')\\") + 1).ends_with(flag)) return true;
    }
  }
  return false;
}

std::string image_of_steps(std::string_view script) {
  if (!script.contains(pyxis_option)) return {};
  StepImages steps;
  for (const auto& line : split(std::string(script), '\n')) {
    for (const char* closing : {"", "'", "\""}) {  // close a quote that continues on the next line
      const auto words = split_words(line + closing);
      if (!words) continue;
      steps.read(*words);
      break;
    }
  }
  const auto image = with_folder_spelled_out(steps.only_one());
  const auto named = images::parse_reference(image);
  if (!named || image.contains('$')) return {};
  return named->is_squash_file() && ::access(image.c_str(), R_OK) != 0 ? "" : image;  // the script may create it later
}

}  // namespace hansa::client
