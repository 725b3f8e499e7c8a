#include "src/clients/command/submit/travel_option.hpp"
#include "src/files/inputs/ignore_files.hpp"

#include <filesystem>

#include "hansa/types/letter_case.hpp"
#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/base/os/find_program.hpp"
#include "src/files/files.hpp"

namespace hansa::client {
namespace {

// The value for HANSA_STAY_HOME. Unlike "never", it lets a job leave with a warning if no pool here fits the job.
constexpr const char* asked_by_variable = "stay";

Status set_travel_from(const std::string& source, const std::string& text, SubmitForm& form) {
  const auto words = split_at_any(in_lower_case(text_of_file(text)), " \t\r\n");
  if (words.size() == 1 && apply_submit_option("travel", words[0], form)) return success();
  return usage_error(tr("{} must hold one word: always, never or auto", source));
}

}  // namespace

Status settle_travel_wish(SubmitForm& form) {
  if (!form.travel.empty()) return success();
  if (const auto stay = from_environment("HANSA_STAY_HOME"); !stay.empty() && stay != "0")
    return form.travel = asked_by_variable, success();
  if (const auto word = from_environment("HANSA_TRAVEL"); !word.empty())
    return set_travel_from("HANSA_TRAVEL", word, form);
  std::error_code error;
  const auto file = std::filesystem::current_path(error) / staging::travel_file_name;
  if (!std::filesystem::is_regular_file(file, error)) return success();
  const auto text = staging::read_file(file, 1'024);
  return set_travel_from(staging::shown_path(file.native()), text ? *text : "", form);
}

bool is_asked_to_stay(const SubmitForm& form) {
  return form.travel == "never" || form.travel == asked_by_variable;
}

bool overrules_findings(const SubmitForm& form) {
  return form.travel == "always" || (form.names_files() && !is_asked_to_stay(form));
}

}  // namespace hansa::client
