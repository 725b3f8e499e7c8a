// Follows a shell script from top to bottom, with its variables and its current folder. Every branch is taken once.
#include <algorithm>
#include <filesystem>
#include <span>

#include "hansa/types/modules.hpp"
#include "src/api/job_needs/installed_programs.hpp"
#include "src/api/job_needs/need_collector.hpp"
#include "src/api/job_options/script_paths.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/api/json/usual_programs.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

using namespace std::string_literals;
using CommandWords = std::span<const std::string>;

constexpr std::string_view shell_keywords = " if then else elif do while until ! { export local declare readonly ";
constexpr std::string_view shell_builtins =
    " : [ [[ } case done echo esac exit false fi kill printf pwd read set test time trap true wait module ml ";
constexpr std::string_view shell_names = " sh bash dash zsh ksh csh tcsh ";

std::string last_name_of(const std::string& path) {
  return path.substr(path.rfind('/') + 1);
}

std::string as_one_line(CommandWords words) {
  std::string line;
  for (const auto& word : words) line.append(line.empty() ? "" : " ").append(word);
  return line;
}

std::string value_after(std::string_view options, CommandWords words) {
  const auto option = std::ranges::find_if(words, [&](const auto& word) { return is_among(word, options); });
  return words.end() - option > 1 ? option[1] : "";
}

bool is_assignment(const std::string& word) {
  const auto length = name_length(word);
  return length > 0 && (word[length] == '=' || word.compare(length, 2, "+=") == 0);
}

bool is_interpreter(const std::string& name) {
  return name.starts_with("python") || is_among(name, " perl ruby node julia Rscript R ");
}

// Guesses whether the command writes the path `word`, which must be a reference into `words`, past the first.
PathAccess access_to(const std::string& word, CommandWords words) {
  if (is_among(words[0], " mkdir touch tee rm rmdir mv ") ||
      (is_among(words[0], " cp rsync ln ") && &word == &words.back()))
    return PathAccess::written;
  const auto& before = (&word)[-1];
  const auto option = word.find('=') != word.npos                                ? word.substr(0, word.find('='))
                      : before.starts_with('-') && before.find('=') == word.npos ? before
                                                                                 : "";
  return suggests_output(option) ? PathAccess::may_be_written : PathAccess::read;
}

// Whether the command replaces the files that it names, as gzip and `sed -i` do.
bool rewrites_files(CommandWords words) {
  const auto name = words.empty() ? "" : last_name_of(words[0]);
  const auto has_flag = [&](const char* letters, std::string_view long_ones) {
    return std::ranges::any_of(words, [&](const std::string& word) {
      if (word.starts_with("--")) return is_among(word.substr(0, word.find('=')), long_ones);
      return word.starts_with('-') && word.find_first_of(letters) < word.find_first_of("./");
    });
  };
  if (name == "sed") return has_flag("i", " --in-place ");
  return is_among(name, " gzip gunzip pigz unpigz bgzip bzip2 bunzip2 xz unxz zstd unzstd ") &&
         !has_flag("clot", " --stdout --to-stdout --list --test ");
}

bool looks_for_program(CommandWords words) {
  return words.size() > 1 && (is_among(words[0], " which type hash ") || (words[0] == "command" && words[1] == "-v"));
}

// A job that Snakemake submits runs one rule. Its script does not name the rule's programs, so read the Snakefile.
void note_rules_of_snakemake(CommandWords words, const TextScope& scope, NeedCollector& found) {
  if (last_name_of(words[0]) != "snakemake" && value_after(" -m ", words) != "snakemake") return;
  for (const auto& file : {value_after(" --snakefile -s ", words), "Snakefile"s, "workflow/Snakefile"s})
    note_programs_in_file(scope.path_of(file), scope, found);
}

class CommandReader {
 public:
  CommandReader(TextScope& scope, NeedCollector& found) : scope_(scope), found_(found) {}

  // Returns what the command prints.
  std::string read(const ShellCommand& command) {
    found_.starts_servers = found_.starts_servers || command.in_background;
    for (const auto& word : command.written) found_.note_path(expanded(word), scope_, PathUse::written);
    for (const auto& word : command.read) {
      const auto file = expanded(word);
      read_words(file, scope_, PathUse::read, found_);
      found_.note_file_of_commands(file, scope_);
    }
    std::vector<std::string> words;
    for (const auto& word : command.words) {
      if (words.empty() && is_among(word, shell_keywords)) continue;
      if (words.empty() && is_assignment(word)) {
        assign(word, command.words.size() > 1);
      } else if (word.starts_with('$') && (words.empty() || word == "$@")) {
        std::ranges::move(found_.split_paths(expanded(word), " "), std::back_inserter(words));
      } else {
        words.push_back(expanded(word));
      }
    }
    if (words.empty() || change_folder(words)) return unknown_text;
    if (looks_for_program(words)) {
      // A program that the job tests for is optional. A bare `which X` is no test: it only logs the path of X.
      if (words[0] != "which" || command.is_tested || command.words[0] != "which")
        found_.needs.optional_programs.insert(words.begin() + 1, words.end());
      if (auto path = in_search_path(words.back()); must_be_at_host(path)) return path;
    }
    if (!command.document.empty()) read_document(command.document, words);
    if (auto path = printed_path(words); !path.empty()) return path;
    read_module_command(command.words, words, scope_, found_);
    run(words);
    return unknown_text;
  }

  void run(CommandWords words) {
    const auto line = as_one_line(words);
    found_.note_address(line, scope_);
    read_mounts(line);
    if (command_calls_apptainer(words)) note_apptainer(line, found_);
    if (!scope_.is_startup && leaves_ranks_to_default(line, true)) found_.needs.calls_srun = true;
    // A launcher or a quoted argument may carry a command that loads software. Read it up to the first separator.
    if (is_among(words[0], launchers) || with_plain_spaces(line) != line)
      read_software(line.substr(0, line.find_first_of(";&|(\n")));
    if (words[0] == "for" && words.size() > 3) {
      scope_.variables[words[1]] = words[3];
      found_.values_assigned[words[1]].insert(words.begin() + 3, words.end());
    }
    auto command = words;
    while (!command.empty() && is_among(last_name_of(command[0]), launchers)) {
      locate(command[0]);
      command = launched(command.subspan(1));
    }
    note_computed_commands(words, command);
    const auto code = command.empty() ? "" : start(command);
    if (rewrites_files(command)) note_rewritten(command);
    if (!command.empty() && is_among(command[0], " awk sed grep egrep tr ")) return read_patterns(words.subspan(1));
    if (scope_.is_startup && is_among(words[0], " [ [[ test for ")) return;
    const bool ignores_content = is_among(words[0], " chmod du ls md5sum mkdir rm sha256sum touch wc ");
    for (const auto& word : words.subspan(1)) {
      scope_.access = access_to(word, words);
      if (word != code) read_words(word, scope_, ignores_content ? PathUse::handled : PathUse::read, found_);
    }
    scope_.access = PathAccess::read;
  }

 private:
  std::string expanded(const std::string& word) { return expand_word(word, scope_, found_); }

  void assign(const std::string& word, bool is_exported) {
    const auto name = word.substr(0, name_length(word));
    auto value = expanded(word.substr(word.find('=') + 1));
    scope_.access = suggests_output(name) ? PathAccess::may_be_written : PathAccess::read;
    scope_.only_assigns = scope_.is_startup ? is_among(name, " PATH MAMBA_EXE MAMBA_ROOT_PREFIX ") : !is_exported;
    read_words(value, scope_, PathUse::read, found_);
    scope_.access = PathAccess::read;
    scope_.only_assigns = false;
    if (const auto list = split_at_any(value, "( \t\n\"')"); value.starts_with('(') && !list.empty())
      note_possible_program(list[0], scope_, found_);
    found_.note_address(name + "=" + value, scope_);
    if (const auto old = value.find(unknown_text); name == "PATH" && old != value.npos)
      value.replace(old, 1, scope_.variable(name));
    found_.values_assigned[name].insert(value);
    scope_.variables[name] = std::move(value);
    if (name.ends_with("_HOME")) note_caches_of(name, scope_, found_);
  }

  // Notes the modules and the environment that `text` would load if a shell ran it.
  void read_software(const std::string& text) {
    for (const auto& name : modules_loaded_by(text)) add_module(name, found_.needs.modules);
    const auto words = split_at_any(environment_chosen_by(text), " ");
    if (words.empty() || !found_.spend(text.size() + scope_.variables.size())) return;
    auto child = scope_;
    read_environment_command(words, child, found_);
  }

  void read_mounts(const std::string& line) {
    if (line.find("--container-mounts") == line.npos) return;
    const auto words = found_.split_paths(line, " \t\n=\"'()");
    for (std::size_t i = 1; i < words.size(); ++i) {
      if (words[i - 1] == "--container-mounts") found_.note_mounts(words[i], scope_);
    }
  }

  // Returns the script's path if the script is sent with the job, else "".
  std::string note_script(const std::string& word) {
    auto file = found_.note_path(word, scope_, PathUse::read);
    if (file.empty()) read_modules_outside(word, scope_, found_);
    return file;
  }

  bool change_folder(CommandWords words) {
    constexpr std::size_t folder_bytes_max = 4'096;
    const auto& name = words[0];
    if (name == "(" || name == "pushd") folders_.push_back(scope_.folder);
    if ((name == ")" || name == "popd") && !folders_.empty()) {
      scope_.folder = folders_.back();
      folders_.pop_back();
    }
    if (name != "cd" && name != "pushd") return is_among(name, " ( ) popd ");
    const auto named = std::ranges::find_if(words.subspan(1), [](const auto& w) { return !is_among(w, " -- -P -L "); });
    const auto target = named == words.end() ? scope_.variable("HOME")
                        : *named == "-"      ? scope_.variable("OLDPWD")
                                             : *named;
    scope_.access = PathAccess::may_be_written;
    found_.note_path(target, scope_, PathUse::handled);
    scope_.access = PathAccess::read;
    scope_.variables["OLDPWD"] = scope_.folder;
    scope_.folder = scope_.resolve(target).substr(0, folder_bytes_max);
    return true;
  }

  // The output of pwd, dirname and other commands with which scripts find their folders; "" for any other command.
  std::string printed_path(CommandWords words) const {
    if (words[0] == "pwd") return scope_.folder;
    if (as_one_line(words) == "conda info --base") return conda_root(scope_, found_);
    if (words[0] == "which" && words.back() == "conda") return in_search_path(words.back());
    if (words[0] == "dirname") return words.back() + "/..";
    return is_among(words[0], " realpath readlink ") ? scope_.resolve(words.back()) : "";
  }

  // Skips a launcher's options: returns the words from the first one that names a runnable program.
  CommandWords launched(CommandWords words) const {
    const auto is_program = [&](const std::string& word) {
      const auto path = word.find('/') == word.npos ? in_search_path(word) : scope_.search({"."}, word);
      return word.starts_with('/') || word.starts_with(from_folder) ? is_runnable(word) : is_runnable(path);
    };
    return {std::ranges::find_if(words, is_program), words.end()};
  }

  std::string in_search_path(const std::string& name) const {
    const auto folders = scope_.variable("PATH");
    return found_.spend(folders.size()) ? scope_.search(split_at_any(folders, ":"), name) : "";
  }

  // Notes the program that `word` names. Returns its path if it is sent with the job, else "".
  std::string locate(const std::string& word) {
    if (is_among(word, shell_builtins) || is_hansas_own(word)) return {};
    const bool is_path = word.find('/') != word.npos;
    if (!is_path) read_code(scope_.variable("BASH_FUNC_" + word + "%%"), word);
    const auto path = follow_pyenv(is_path ? word : in_search_path(word), scope_, found_);
    if (!is_among(word, " apptainer singularity ")) note_program(path, scope_, found_);
    auto file = is_path ? note_script(word) : found_.note_software(path, word, scope_);
    note_call(path, file, scope_, found_);
    return file;
  }

  // `command` is `words` without the leading launchers, such as srun, and their options.
  void note_computed_commands(CommandWords words, CommandWords command) {
    if (scope_.is_startup) return;
    const auto name = last_name_of(command.empty() ? words[0] : command[0]);
    const auto is_option = [](const std::string& word) { return word.starts_with('-'); };
    const bool runs_its_input = command.empty()
                                    ? is_among(name, " parallel xargs ")
                                    : is_among(name, shell_names) && std::ranges::all_of(command.subspan(1), is_option);
    if (runs_its_input || command.empty() || command[0].starts_with(unknown_text)) found_.computes_commands = true;
    if (runs_its_input) note_programs_in_text(std::exchange(printed_, {}), scope_, found_);
    if (!command.empty() && !gateway::is_base_utility(name)) return;
    for (const auto& word : words.subspan(1)) {
      if (command.empty() || word.find("system(") != word.npos) note_programs_in_text(word, scope_, found_);
      found_.note_file_of_commands(word, scope_);
    }
    if (is_among(name, " echo printf awk sed ")) printed_.append(as_one_line(command.subspan(1))).push_back('\n');
  }

  // Notes what starting the command needs. Returns the argument that was read as code, such as that of `bash -c`.
  std::string start(CommandWords words) {
    const auto name = last_name_of(words[0]);
    const auto arguments = words.subspan(1);
    note_habits(words[0], as_one_line(arguments), scope_, found_);
    note_rules_of_snakemake(words, scope_, found_);
    read_environment_command({words.begin(), words.end()}, scope_, found_);
    if (is_among(name, " source . ") && !arguments.empty()) return include(arguments[0]), "";
    if (const auto file = locate(words[0]); !file.empty() && !found_.note_compiled(file, scope_))
      run_script(file, arguments);
    for (const auto& file : found_.files_matching(words[0], scope_)) read_named_file(file, scope_, found_);
    if (is_interpreter(name) || name == "torchrun") {
      read_python_module(value_after(" -m ", arguments), scope_, found_);
      auto code = value_after(" -c -e ", arguments);
      if (code.find_first_of(" (") == code.npos) return {};
      read_source(code, scope_, found_);
      return code;
    }
    if (name == "trap" && !arguments.empty()) read_code(arguments[0]);
    if (const auto program = name == "find" ? value_after(" -exec -execdir ", arguments) : ""; !program.empty())
      locate(program);
    const bool may_be_function = name == words[0] && !is_among(name, shell_builtins) &&
                                 !is_among(name, " for function unset conda mamba micromamba ");
    if (may_be_function && !arguments.empty() && !is_hansas_own(name) && in_search_path(name).empty())
      note_possible_program(arguments[0], scope_, found_);
    if (name == "eval") read_code(as_one_line(arguments));
    return is_among(name, shell_names) ? start_shell(arguments) : "";
  }

  std::string start_shell(CommandWords arguments) {
    const auto first = std::ranges::find_if(arguments, [](const auto& word) { return !word.starts_with('-'); });
    if (first == arguments.end()) return {};
    if (first != arguments.begin() && first[-1].ends_with('c')) {
      read_code(*first);
    } else {
      for (const auto& file : found_.files_matching(*first, scope_)) run_script(file, {first + 1, arguments.end()});
      run_script(note_script(*first), {first + 1, arguments.end()});
    }
    return *first;
  }

  // If `code` is the body of the exported shell function `function`, recursive calls of that function are not followed.
  void read_code(const std::string& code, const std::string& function = {}) {
    if (code.empty()) return;
    auto child = scope_;
    ++child.depth;
    child.variables.erase("BASH_FUNC_" + function + "%%");
    read_shell(code, child, found_);
  }

  void run_script(const std::string& file, CommandWords arguments) {
    const auto text = found_.read_once(file, program_text_bytes_max);
    if (!text) return;
    auto child = scope_.for_file(file);
    child.set_arguments({arguments.begin(), arguments.end()});
    read_program_text(*text, child, found_);
  }

  void include(const std::string& word) {
    if (read_startup_file(word, scope_, found_)) return;
    if (word.starts_with("/usr/local/")) note_program(word, scope_, found_);
    if (word.ends_with("/bin/activate") && !path_exists(scope_.path_of(word + "/../../conda-meta"))) {
      scope_.variables["PATH"] = staging::parent_of(scope_.resolve(word)) + ":" + scope_.variable("PATH");
      scope_.variables["VIRTUAL_ENV"] = scope_.resolve(word) + "/../..";
    }
    const auto file = note_script(word);
    const auto text = found_.read_once(file, program_text_bytes_max);
    if (!text) return;
    auto inside = scope_.for_file(file);
    read_shell(*text, inside, found_);
    inside.variables["0"] = scope_.variable("0");
    scope_.variables = std::move(inside.variables);
    scope_.folder = std::move(inside.folder);
  }

  void read_document(const std::string& text, CommandWords words) {
    if (std::ranges::any_of(words, [](const auto& word) { return is_interpreter(last_name_of(word)); }))
      return read_source(expanded(text), scope_, found_);
    const auto is_shell = [](const std::string& word) { return is_among(last_name_of(word), shell_names); };
    if (std::ranges::any_of(words, is_shell) || words[0] == "sbatch") return read_code(text);
    read_software(expanded(text));  // the here-document may reach a shell through a pipe or a file
    for (const auto& line : split_at_any(text, "\n")) read_words(expanded(line), scope_, PathUse::read, found_);
  }

  // Notes the files that the command rewrites. The first operand of sed is its script, not a file.
  void note_rewritten(CommandWords words) {
    const bool is_sed = last_name_of(words[0]) == "sed";
    bool is_first = true;
    scope_.access = PathAccess::written;
    for (std::size_t i = 1; i < words.size(); ++i) {
      if (words[i].starts_with('-')) continue;
      const bool is_program = is_sed && (std::exchange(is_first, false) || is_among(words[i - 1], " -e -f "));
      if (!is_program) found_.note_path(words[i], scope_, PathUse::handled);
    }
    scope_.access = PathAccess::read;
  }

  // The first argument of grep, awk or sed is a pattern or a script, in which "..", "~" and "/data/" need not be paths.
  void read_patterns(CommandWords words) {
    bool is_first = true;
    for (const auto& word : words) {
      const bool is_pattern = !word.starts_with('-') && std::exchange(is_first, false);
      read_words(word, scope_, is_pattern ? PathUse::mentioned : PathUse::read, found_);
    }
  }

  TextScope& scope_;
  NeedCollector& found_;
  std::vector<std::string> folders_;  // the working directories that popd or the end of a subshell returns to
  std::string printed_;               // texts that the script may later give to a shell
};

}  // namespace

std::string read_shell(std::string_view text, TextScope& scope, NeedCollector& found) {
  std::string printed = unknown_text;
  if (scope.depth > text_depth_max || !found.spend(text.size())) return printed;
  CommandReader reader(scope, found);
  for (const auto& command : shell_commands(text)) {
    if (!found.spend(scope.folder.size())) break;
    printed = reader.read(command);
  }
  return printed;
}

void read_command(const std::vector<std::string>& words, TextScope& scope, NeedCollector& found) {
  if (!words.empty() && scope.depth <= text_depth_max) CommandReader(scope, found).run(words);
}

void read_program_text(const std::string& text, TextScope& scope, NeedCollector& found) {
  const auto first_line = text.starts_with("#!") ? text.substr(2, text.find('\n') - 2) : "";
  const auto words = split_at_any(first_line, " \t\r");
  const bool computed_before = found.computes_commands;
  read_command(words, scope, found);
  found.computes_commands = computed_before;  // the shell of the #! line runs this script, not unknown input
  const auto is_shell = [](const std::string& word) { return is_among(last_name_of(word), shell_names); };
  if (words.empty() || std::ranges::any_of(words, is_shell)) {
    if (!words.empty() && is_among(words.back(), " -l --login -le -el ") && !environment_chosen_by(text).empty() &&
        text.find("conda activate") != text.npos && text.find("conda.sh") == text.npos)
      read_login_files(scope, found);
    read_shell(text, scope, found);
  } else {
    read_source(text, scope, found);
  }
}

}  // namespace hansa::client
