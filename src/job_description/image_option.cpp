#include "src/job_description/image_option.hpp"

#include <map>
#include <set>

#include "src/images/reference.hpp"
#include "src/job_description/directives.hpp"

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

}  // namespace

Status set_image(const std::string& value, SubmitForm& form) {
  if (const auto image = images::parse_reference(value); !image) return image.error();
  form.image = value;
  return success();
}

std::string image_of_steps(std::string_view script) {
  if (script.find(pyxis_option) == std::string_view::npos) return {};
  StepImages steps;
  for (const auto& line : split(std::string(script), '\n')) {
    for (const char* closing : {"", "'", "\""}) {  // of a command that goes on in the next lines
      const auto words = split_words(line + closing);
      if (!words) continue;
      steps.read(*words);
      break;
    }
  }
  const auto image = steps.only_one();
  return image.find('$') == std::string::npos && images::parse_reference(image) ? image : "";
}

}  // namespace hansa::client
