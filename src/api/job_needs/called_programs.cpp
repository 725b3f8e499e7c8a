// Finds the programs that a job calls: those that its commands name, and those whose names it may build at run time.
#include <algorithm>
#include <cctype>
#include <filesystem>
#include <map>
#include <utility>

#include "src/api/job_needs/elf_file.hpp"
#include "src/api/job_needs/need_collector.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

// Treats a short shell script outside the system's folders as a wrapper, and notes the programs that it calls. Returns
// false for any other file, and for a wrapper that chooses its program at run time.
bool note_calls_of_wrapper(const std::string& path, const TextScope& scope, NeedCollector& found) {
  constexpr std::size_t wrapper_bytes_max = 1'024;
  const auto text = is_on_every_machine(path) || found.is_of_wrapper ? "" : small_text_file(path);
  if (!text.starts_with("#!") || text.size() > wrapper_bytes_max || !text.substr(0, text.find('\n')).ends_with("sh") ||
      !found.spend(text.size()))
    return false;
  NeedCollector inner(found.around());
  inner.is_of_wrapper = true;
  auto child = scope.for_file(path);
  read_shell(text, child, inner);
  found.needs.programs.merge(inner.needs.programs);
  return !inner.computes_commands;
}

// True for an option, a file name or a placeholder. These tell a command line from prose.
bool looks_like_argument(const std::string& word) {
  return word.starts_with('-') || word.find_first_of("/{$<>*%") != word.npos || word.find('.') < word.size() - 1;
}

// The program that `text` would run; empty unless the text looks like a command or the beginning of one. Rank numbers,
// variable assignments and launchers may come before the program.
std::string program_of_command(const std::string& text) {
  const auto words = split_at_any(text, " \t");
  const auto first = std::ranges::find_if(words, [](const std::string& word) {
    return std::isalpha(static_cast<unsigned char>(word.front())) != 0 && word.find('=') == word.npos &&
           !is_among(word, launchers);
  });
  if (first == words.end() || is_among(*first, " as import from print ")) return {};
  const bool goes_on = words.size() == 1 && text.ends_with(' ');
  return goes_on || std::any_of(first + 1, words.end(), looks_like_argument) ? *first : "";
}

std::vector<std::string> pieces_of_commands(const std::string& text) {
  std::vector<std::string> pieces;
  for (const auto& line : split_at_any(text, "\r\n"))
    std::ranges::move(split_at_any(line.substr(0, line.find('#')), ";&|()\"'`"), std::back_inserter(pieces));
  return pieces;
}

// A Snakefile does not name the interpreter of a rule's `script:`, so infer it from the file's extension.
void note_script_of_rule(const std::string& file, const TextScope& scope, NeedCollector& found) {
  static const std::map<std::string, std::string> interpreters{
      {".R", "Rscript"}, {".Rmd", "Rscript"}, {".jl", "julia"}, {".rs", "rust-script"}};
  const auto interpreter = interpreters.find(std::filesystem::path(file).extension());
  if (interpreter != interpreters.end()) note_possible_program(interpreter->second, scope, found);
  read_named_file(found.note_path(from_folder + file, scope, PathUse::read), scope, found);
}

}  // namespace

bool is_runnable(const std::string& marked) {
  const auto path = without_marks(marked);
  std::error_code error;
  return ::access(path.c_str(), X_OK) == 0 && std::filesystem::is_regular_file(path, error);
}

void note_call(const std::string& word, const std::string& sent_file, const TextScope& scope, NeedCollector& found) {
  const auto path = scope.path_of(word);
  if (word.empty() || scope.is_startup || !is_runnable(path)) return;
  const std::string name = std::filesystem::path(path).filename();
  if (found.around().sends_any_of(path)) {
    if (read_elf(path)) found.needs.own_programs.insert(name);
  } else if (!small_text_file(sent_file).starts_with("#!") && !note_calls_of_wrapper(path, scope, found)) {
    found.needs.programs.emplace(name, path);
  }
}

void note_possible_program(const std::string& word, const TextScope& scope, NeedCollector& found) {
  const auto folders = scope.variable("PATH");
  if (scope.is_startup || word.empty() || word.find('/') != word.npos || !found.spend(folders.size())) return;
  const auto marked = scope.search(split_at_any(folders, ":"), word);
  if (is_runnable(marked) && !found.around().sends_any_of(scope.path_of(marked)))
    found.needs.possible_programs.emplace(word, scope.path_of(marked));
}

void note_programs_in_text(const std::string& text, const TextScope& scope, NeedCollector& found) {
  std::set<std::string> words;
  for (const auto& piece : pieces_of_commands(text)) words.insert(program_of_command(piece));
  for (const auto& word : words) note_possible_program(word, scope, found);
}

void note_programs_in_file(const std::string& file, const TextScope& scope, NeedCollector& found) {
  constexpr std::size_t bytes_max = 256u << 10;
  std::error_code error;
  const auto text = std::filesystem::is_regular_file(file, error) ? found.read_once(file, bytes_max) : std::nullopt;
  if (!text) return;
  note_programs_in_text(*text, scope, found);
  bool names_script = false;
  for (const auto& piece : pieces_of_commands(*text)) {
    const auto words = split_at_any(piece, " \t");
    if (words.empty()) continue;
    const auto beside = plain_path(staging::parent_of(file) + "/" + piece);
    if (piece.ends_with(".smk")) note_programs_in_file(beside, scope, found);
    if (std::exchange(names_script, words.front() == "script:")) note_script_of_rule(beside, scope, found);
  }
}

}  // namespace hansa::client
