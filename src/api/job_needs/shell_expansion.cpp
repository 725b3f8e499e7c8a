// What a word of a shell script will be, as far as that is known before the job runs.
#include <algorithm>
#include <cctype>

#include "src/api/job_needs/need_collector.hpp"
#include "src/api/job_options/shell_words.hpp"

namespace hansa::client {
namespace {

constexpr std::size_t word_bytes_max = 64u << 10;

TextScope one_deeper(TextScope scope) {
  ++scope.depth;
  return scope;
}

// `text` is a variable's name, or what stands between the braces of ${ }.
std::string value_of_parameter(std::string_view text, const TextScope& scope, NeedCollector& found) {
  const std::string name(text.substr(0, std::max<std::size_t>(1, name_length(text))));
  const auto rest = text.substr(name.size());
  auto value = scope.variable(name == "BASH_SOURCE" ? "0" : name);
  found.variables_used.insert(name);
  const auto sign = rest.starts_with(':') ? rest.substr(1) : rest;
  if (value.empty() && (sign.starts_with('-') || sign.starts_with('=')))
    return expand_word(sign.substr(1), one_deeper(scope), found);
  // Leave $PATH unexpanded, or all its folders would count as needs. Programs are looked up one by one instead.
  if (value.empty() || name == "PATH") return unknown_text;
  if (rest.ends_with("%/*")) return value + "/..";
  const auto ending = rest.substr(std::min(rest.size(), rest.find_first_not_of('%')));
  if (rest.starts_with('%') && value.ends_with(ending)) value.resize(value.size() - ending.size());
  return rest.starts_with('#') ? unknown_text : value;
}

// `word` begins with a $. Removes that expansion from `word`, and returns its value.
std::string take_expansion(std::string_view& word, const TextScope& scope, NeedCollector& found) {
  const char first = word[1];
  const bool has_brackets = first == '(' || first == '{';
  const bool is_name = first == '_' || std::isalpha(static_cast<unsigned char>(first)) != 0;
  const auto length = has_brackets ? closing_bracket(word, 1) - 2 : is_name ? name_length(word.substr(1)) : 1;
  const auto inner = word.substr(has_brackets ? 2 : 1, length);
  word.remove_prefix(std::min(word.size(), length + (has_brackets ? 3 : 1)));
  if (first != '(') return value_of_parameter(inner, scope, found);
  if (inner.starts_with('(')) return unknown_text;  // arithmetic
  auto subshell = one_deeper(scope);
  return read_shell(inner, subshell, found);
}

// The ~ means the home folder in "~/x" and "--data=~/x", but not in "~5 minutes", "=~" or "HEAD~1".
bool is_tilde_of_home(const std::string& before, std::string_view word) {
  if (word == "~") return before.empty() || (before.size() > 1 && before.ends_with('='));
  return word.starts_with("~/") && (before.empty() || std::string_view("=:, \"'(").find(before.back()) != word.npos);
}

bool begins_with_users_home(std::string_view word) {
  return word.starts_with('~') && word.size() > 1 && std::isalpha(static_cast<unsigned char>(word[1])) != 0 &&
         word.substr(1 + name_length(word.substr(1))).starts_with('/');
}

}  // namespace

std::string expand_word(std::string_view word, const TextScope& scope, NeedCollector& found) {
  if (scope.depth > text_depth_max) return unknown_text;
  std::string text;
  if (begins_with_users_home(word)) {
    text = scope.variable("HOME") + "/../";
    word.remove_prefix(1);
  }
  while (!word.empty() && text.size() < word_bytes_max) {
    if (word.starts_with('$') && word.size() > 1) {
      const auto value = take_expansion(word, scope, found);
      if (!found.spend(value.size() + scope.variables.size())) return unknown_text;
      text += value;
    } else {
      text += is_tilde_of_home(text, word) ? scope.variable("HOME") : std::string(1, word.front());
      word.remove_prefix(1);
    }
  }
  return text;
}

}  // namespace hansa::client
