#include "hansa/types/modules.hpp"

#include <algorithm>
#include <cctype>

namespace hansa {
namespace {

using ModuleWords = std::span<const std::string>;

constexpr std::size_t modules_max = 64;

constexpr std::string_view words_before_command = " if then else elif do while until ! { time command eval ";
constexpr std::string_view loading_verbs = " load lo add try-load try-add tryload load-any load_any add-any ";
constexpr std::string_view verbs_that_load_nothing =
    " apropos av ava avail category clear config del delete describe disable display help is-avail is-loaded key"
    " keyword li list ov overview purge refresh reload remove reset rm s save savelist search show spider unload unuse"
    " update use whatis ";

bool is_listed_in(std::string_view list, const std::string& word) {
  return word.find(' ') == word.npos && list.find(" " + word + " ") != list.npos;
}

ModuleWords from_program_on(ModuleWords words) {
  if (words.size() > 2 && words[0] == "function") words = words.subspan(2);
  while (!words.empty() && (is_listed_in(words_before_command, words[0]) || words[0].find('=') != std::string::npos))
    words = words.subspan(1);
  return words;
}

// A word that came from a variable may hold a list or an array. `ml -gcc` unloads.
std::vector<std::string> module_operands(ModuleWords words) {
  constexpr const char* marks = " \t\r\n()\"'\\";
  std::vector<std::string> operands;
  for (const auto& word : words) {
    for (auto at = word.find_first_not_of(marks); at != word.npos && operands.size() < 2 * modules_max;) {
      const auto end = word.find_first_of(marks, at);
      if (word[at] != '-') operands.push_back(word.substr(at, end - at));
      at = word.find_first_not_of(marks, end);
    }
  }
  return operands;
}

void add_by_verb(ModuleWords operands, bool is_ml, std::vector<std::string>& modules) {
  if (operands.empty() || is_listed_in(verbs_that_load_nothing, operands[0]) || operands[0] == "=") return;
  const auto& verb = operands[0];
  if (is_listed_in(" swap switch sw ", verb)) return add_module(operands.back(), modules);
  if (verb == "restore" || !is_module_name(verb)) return add_module(unknown_module, modules);
  const bool has_verb = is_listed_in(loading_verbs, verb);
  if (!has_verb && !is_ml) return;
  for (const auto& word : operands.subspan(has_verb ? 1 : 0)) add_module(word, modules);
}

// Holds one command at a time. A quote ends with its line, so that an apostrophe in a here-document hides nothing.
class ModuleScanner {
 public:
  ModuleScanner(std::string_view text, std::vector<std::string>& modules) : rest_(text), modules_(modules) {}

  void scan(bool follows_code) {
    while (!rest_.empty()) {
      const auto words = take_command();
      add_modules_of_command(words, modules_);
      for (std::size_t i = 1; follows_code && i < words.size(); ++i) {
        if (is_listed_in(" -c -lc -ic -ec eval ", words[i - 1])) ModuleScanner(words[i], modules_).scan(false);
      }
    }
  }

 private:
  bool is_at(std::string_view marks) const { return !rest_.empty() && marks.find(rest_.front()) != marks.npos; }
  void skip(std::size_t count) { rest_.remove_prefix(std::min(count, rest_.size())); }

  std::vector<std::string> take_command() {
    std::vector<std::string> words;
    while (!rest_.empty() && !is_at(";&|()\n")) {
      if (is_at(" \t\r#")) {
        skip(is_at("#") ? rest_.find('\n') : 1);
      } else if (is_at("<>")) {
        skip(rest_.find_first_not_of("<>& \t"));
        take_word();
      } else if (auto word = take_word(); !word.empty() && words.size() < 2 * modules_max) {
        if (!is_at("<>") || !is_listed_in(" 1 2 ", word)) words.push_back(std::move(word));
      }
    }
    skip(1);
    return words;
  }

  std::string take_word() {
    std::string word;
    for (char quote = 0; !rest_.empty() && !is_at(quote != 0 ? "\n" : " \t\r\n;&|()<>"); skip(1)) {
      if (is_at("\\")) {
        skip(rest_.starts_with("\\\r\n") ? 2 : 1);
        if (!is_at("\n")) word += rest_.substr(0, 1);
      } else if (quote != 0 ? rest_.front() == quote : is_at("\"'")) {
        quote = quote != 0 ? '\0' : rest_.front();
      } else {
        word += rest_.front();
      }
    }
    return word;
  }

  std::string_view rest_;
  std::vector<std::string>& modules_;
};

}  // namespace

bool is_module_name(std::string_view text) {
  const auto is_plain = [](unsigned char c) { return std::isalnum(c) != 0; };
  const auto is_allowed = [&](char c) { return is_plain(c) || std::string_view("._+-/@").find(c) != text.npos; };
  return !text.empty() && text.size() <= 120 && is_plain(text.front()) &&
         std::all_of(text.begin(), text.end(), is_allowed);
}

std::string module_label(std::string_view module) {
  auto label = "module:" + std::string(module);
  if (const auto slash = label.rfind('/'); slash != std::string::npos) label[slash] = '=';
  return label;
}

std::vector<std::string> labels_for_module(std::string_view module) {
  const auto exact = module_label(module);
  if (module.find('/') == module.npos) return {exact};
  return {exact, "module:" + std::string(module)};
}

void add_module(std::string_view word, std::vector<std::string>& modules) {
  if (std::ranges::count(modules, word) > 0) return;
  if (!is_module_name(word) || modules.size() >= modules_max) word = unknown_module;
  if (std::ranges::count(modules, word) == 0) modules.emplace_back(word);
}

void add_modules_of_command(std::span<const std::string> words, std::vector<std::string>& modules) {
  words = from_program_on(words);
  if (words.size() < 2) return;
  const auto& program = words[0];
  if (program == "module" || program == "ml") add_by_verb(module_operands(words.subspan(1)), program == "ml", modules);
  // The programs behind those two functions take the shell's name first.
  if (is_listed_in(" modulecmd modulecmd.tcl lmod $LMOD_CMD ", program.substr(program.rfind('/') + 1)))
    add_by_verb(module_operands(words.subspan(2)), false, modules);
}

std::vector<std::string> modules_loaded_by(std::string_view script) {
  std::vector<std::string> modules;
  const auto has = [&](const char* part) { return script.find(part) != script.npos; };
  const bool is_shell = !script.starts_with("#!") || script.find("sh") < script.find('\n');
  if (is_shell && (has("mod") || has("ml") || has("LMOD"))) ModuleScanner(script, modules).scan(true);
  return modules;
}

}  // namespace hansa
