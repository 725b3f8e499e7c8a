#include "hansa/types/modules.hpp"

#include <algorithm>
#include <cctype>
#include <functional>

namespace hansa {
namespace {

using ModuleWords = std::span<const std::string>;

constexpr std::size_t modules_max = 64;

constexpr std::string_view words_before_command = " if then else elif do while until ! { time command eval ` ";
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
  while (!words.empty() && (is_listed_in(words_before_command, words[0]) || words[0].contains('=')))
    words = words.subspan(1);
  return words;
}

// Splits words again, as a variable's value may be a list. Skips words with a leading '-', since `ml -gcc` unloads.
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

// Scans command by command. An open quote ends with its line, so that an apostrophe in a here-document hides nothing.
class CommandScanner {
 public:
  explicit CommandScanner(std::string_view text) : rest_(text) {}

  void scan(const std::function<void(ModuleWords)>& read, bool follows_code = true) {
    while (!rest_.empty()) {
      const auto words = take_command();
      read(words);
      for (std::size_t i = 1; follows_code && i < words.size(); ++i) {
        if (is_listed_in(" -c -lc -ic -ec eval <<< ", words[i - 1])) CommandScanner(words[i]).scan(read, false);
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
      } else if (words.size() < 2 * modules_max && (rest_.starts_with("<<<") || is_at("`"))) {
        words.emplace_back(is_at("`") ? "`" : "<<<");
        skip(words.back().size());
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
};

bool is_shell_script_with(std::string_view script, std::initializer_list<const char*> parts) {
  const bool is_shell = !script.starts_with("#!") || script.find("sh") < script.find('\n');
  return is_shell && std::ranges::any_of(parts, [&](const char* part) { return script.find(part) != script.npos; });
}

std::string program_named_by(const std::string& word) {
  return word.substr(word.rfind('/') + 1);
}

// modulecmd and lmod take a shell's name as their first argument. Scripts often call them by a variable: $LMOD_CMD.
bool calls_module_program(ModuleWords words) {
  const auto program = program_named_by(words[0]);
  if (is_listed_in(" modulecmd modulecmd.tcl lmod ", program)) return true;
  return program.find_first_of("$*") == 0 && words.size() > 2 && is_listed_in(" sh bash zsh ksh csh tcsh ", words[1]) &&
         (is_module_name(words[2]) || words[2].starts_with("--"));
}

// Finds the first command that activates an environment which the script has not created itself.
class EnvironmentChoice {
 public:
  void read(ModuleWords words) {
    words = from_program_on(words);
    if (!words.empty() && is_listed_in(" srun mpirun mpiexec env exec timeout nohup ", words[0]))
      words = {std::ranges::find_if(words, is_conda), words.end()};
    if (words.size() < 2 || !command_.empty()) return;
    if (makes_one(words)) return add_module(name_in(words), made_);
    if (!takes_one(words) || std::ranges::count(made_, unknown_module) > 0) return;
    if (std::ranges::find_first_of(words, made_) != words.end()) return;
    for (const auto& word : words) command_.append(command_.empty() ? "" : " ").append(word);
  }

  const std::string& command() const { return command_; }

 private:
  static bool is_conda(const std::string& word) {
    return is_listed_in(" conda mamba micromamba $CONDA_EXE $MAMBA_EXE ", program_named_by(word));
  }

  static bool has(ModuleWords words, std::string_view list) {
    return std::ranges::any_of(words, [&](const auto& word) { return is_listed_in(list, word); });
  }

  // The environment's name after -n or --name. Empty if a file or a path names it instead, so that it could be any.
  static std::string name_in(ModuleWords words) {
    const auto option = std::ranges::find_if(words, [](const auto& word) { return is_listed_in(" -n --name ", word); });
    return words.end() - option > 1 ? option[1] : "";
  }

  static bool makes_one(ModuleWords words) {
    if (is_conda(words[0])) return has(words, " create ") && !has(words, " run ");
    if (words[0] == "spack") return words[1] == "install";
    if (is_listed_in(" virtualenv mkvirtualenv ", words[0])) return true;
    if (has(words, " -b ") && has(words, " -p ") && words[1].ends_with(".sh")) return true;  // conda's installer
    return has(words, " -m uv ") && has(words, " venv virtualenv ");
  }

  static bool takes_one(ModuleWords words) {
    if (is_conda(words[0])) return has(words, " activate run ");
    if (program_named_by(words[0]) == "spack") return has(words, " load activate ");
    if (!is_listed_in(" source . ", words[0])) return words[0] == "workon";
    const auto& file = words[1];
    const bool is_at_home = file.starts_with('~') || file.starts_with("$HOME/") || file.starts_with("${HOME}/");
    return file == "activate" || (file.ends_with("/activate") && (is_at_home || words.size() > 2));
  }

  std::vector<std::string> made_;
  std::string command_;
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
  if (!words.empty() && program_named_by(words[0]).starts_with("tclsh")) words = words.subspan(1);
  if (words.size() < 2) return;
  const auto& program = words[0];
  if (program == "module" || program == "ml") add_by_verb(module_operands(words.subspan(1)), program == "ml", modules);
  if (!calls_module_program(words)) return;
  auto operands = module_operands(words.subspan(2));
  if (!operands.empty() && operands.back().ends_with('`')) operands.back().pop_back();
  add_by_verb(operands, false, modules);
}

std::vector<std::string> modules_loaded_by(std::string_view script) {
  std::vector<std::string> modules;
  if (is_shell_script_with(script, {"mod", "ml", "MOD"}))
    CommandScanner(with_plain_spaces(script)).scan([&](ModuleWords words) { add_modules_of_command(words, modules); });
  return modules;
}

std::string environment_chosen_by(std::string_view script) {
  EnvironmentChoice choice;
  if (is_shell_script_with(script, {"activate", "conda", "mamba", "_EXE", "spack", "workon"}))
    CommandScanner(with_plain_spaces(script)).scan([&](ModuleWords words) { choice.read(words); });
  return choice.command();
}

bool command_calls_apptainer(std::span<const std::string> words) {
  const auto is_it = [](const auto& word) { return is_listed_in(" apptainer singularity ", program_named_by(word)); };
  words = from_program_on(words);
  if (words.size() < 2) return false;
  const bool is_launched = is_listed_in(" srun mpirun mpiexec env exec time timeout nohup nice numactl xargs parallel ",
                                        program_named_by(words[0]));
  return std::ranges::any_of(words.first(is_launched ? words.size() - 1 : 1), is_it);
}

bool script_calls_apptainer(std::string_view script) {
  bool calls = false;
  if (is_shell_script_with(script, {"apptainer", "singularity"}))
    CommandScanner(with_plain_spaces(script)).scan([&](ModuleWords words) { calls |= command_calls_apptainer(words); });
  return calls;
}

std::string with_plain_spaces(std::string_view text) {
  std::string plain(text);
  for (const std::string_view space : {"\u00a0", "\u2007", "\u202f", "\u3000"}) {
    for (auto at = plain.find(space); at != plain.npos; at = plain.find(space, at))
      plain.replace(at, space.size(), space.size(), ' ');
  }
  return plain;
}

}  // namespace hansa
