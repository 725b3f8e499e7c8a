#include "hansa/types/feature_choices.hpp"

#include <algorithm>

#include "src/base/text/split.hpp"

namespace hansa {
namespace {

bool is_feature_name(const std::string& word) {
  return !word.empty() && word.find_first_of("[]()*! ") == std::string::npos;
}

}  // namespace

FeatureChoices feature_choices_in(std::string_view constraint) {
  constexpr std::size_t bytes_max = 1'024;
  if (constraint.size() > bytes_max) return {};
  FeatureChoices choices;
  const auto terms = split_keeping_empty(constraint, "&,");
  for (std::string_view term : terms) {
    const bool in_brackets =
        (term.starts_with('(') && term.ends_with(')')) || (term.starts_with('[') && term.ends_with(']'));
    if (in_brackets) term = term.substr(1, term.size() - 2);
    const auto& choice = choices.emplace_back(split_keeping_empty(term, "|"));
    if (!std::all_of(choice.begin(), choice.end(), is_feature_name)) return {};
    if (choice.size() > 1 && terms.size() > 1 && !in_brackets) return {};
  }
  return choices;
}

}  // namespace hansa
