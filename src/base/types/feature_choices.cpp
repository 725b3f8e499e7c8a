#include "hansa/types/feature_choices.hpp"

#include <algorithm>

namespace hansa {
namespace {

std::vector<std::string> parts_between(std::string_view marks, std::string_view text) {
  std::vector<std::string> parts;
  for (std::size_t begin = 0; begin <= text.size();) {
    const auto end = std::min(text.find_first_of(marks, begin), text.size());
    parts.emplace_back(text.substr(begin, end - begin));
    begin = end + 1;
  }
  return parts;
}

bool is_feature_name(const std::string& word) {
  return !word.empty() && word.find_first_of("[]()*! ") == std::string::npos;
}

}  // namespace

FeatureChoices feature_choices_in(std::string_view constraint) {
  constexpr std::size_t bytes_max = 1'024;
  if (constraint.size() > bytes_max) return {};
  FeatureChoices choices;
  const auto terms = parts_between("&,", constraint);
  for (std::string_view term : terms) {
    const bool in_brackets =
        (term.starts_with('(') && term.ends_with(')')) || (term.starts_with('[') && term.ends_with(']'));
    if (in_brackets) term = term.substr(1, term.size() - 2);
    const auto& choice = choices.emplace_back(parts_between("|", term));
    if (!std::all_of(choice.begin(), choice.end(), is_feature_name)) return {};
    if (choice.size() > 1 && terms.size() > 1 && !in_brackets) return {};
  }
  return choices;
}

}  // namespace hansa
