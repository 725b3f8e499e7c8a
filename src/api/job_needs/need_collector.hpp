// Judges the paths, programs and addresses that the readers of a job's texts come across, and keeps the findings.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "src/api/job_needs/callback_address.hpp"
#include "src/api/job_needs/job_needs.hpp"

namespace hansa::client {

// A path begins with one of these when it was made from the job's folder or from its home folder. The job would come
// to another path at another site.
inline constexpr char from_folder = '\1';
inline constexpr char from_home = '\2';
// Stands for text that is known only when the job runs.
inline constexpr const char* unknown_text = "*";

// The process that would read a text.
struct TextScope {
  std::string folder;  // its current one
  JobVariables variables;
  std::string file = {};  // that holds the text; empty: the job's script
  int depth = 0;          // of texts within texts
  // Of the words that are being read.
  PathAccess access = PathAccess::read;
  bool only_assigns = false;
  bool is_startup = false;  // such a file names much that a job never uses

  TextScope for_file(const std::string& path) const;
  void set_arguments(const std::vector<std::string>& arguments);
  std::string variable(const std::string& name) const;
  // The absolute path that a word means, with its mark.
  std::string resolve(const std::string& word) const;
  std::string path_of(const std::string& word) const;  // the same, plain
  // The path of the file in the first of the folders that has it; empty: none has.
  std::string search(const std::vector<std::string>& folders, const std::string& name) const;
};

std::string without_marks(std::string text);

enum class PathUse : std::uint8_t {
  read,
  handled,  // its content means nothing to the job
  written,
  mentioned,  // in data or prose: it counts only if it exists
};

class NeedCollector {
 public:
  explicit NeedCollector(const Surroundings& where) : around_(where) {}

  // Each returns the absolute path of the file if that is sent with the job, else nothing.
  std::string note_path(const std::string& word, const TextScope& scope, PathUse use);
  std::string note_software(const std::string& path, const std::string& name, const TextScope& scope);

  // The first sent files that match a word with a pattern or unknown text in it.
  std::vector<std::string> files_matching(const std::string& word, const TextScope& scope);

  void note_mounts(const std::string& list, const TextScope& scope);  // "SOURCE:TARGET,…"
  // Such files are read last, and only if the job computes a command.
  void note_file_of_commands(const std::string& word, const TextScope& scope);
  void note_repository(const TextScope& scope);
  void note_address(std::string_view line, const TextScope& scope);
  // False for a file that is not compiled.
  bool note_compiled(const std::string& file, const TextScope& scope);
  void add(Finding finding, const TextScope& scope);

  // As split_at_any(), but the path of the job's folder stays whole, whatever its name holds.
  std::vector<std::string> split_paths(std::string_view text, std::string_view marks) const;
  // The beginning of a text file. Nothing the second time, and once the limits for one job are reached.
  std::optional<std::string> read_once(const std::string& file, std::size_t bytes_max);
  // Counts text that was read or expanded. False once the limit for one job is reached.
  bool spend(std::size_t bytes);

  const Surroundings& around() const { return around_; }

  JobNeeds needs;
  std::set<std::string> prefixes;  // folders of which a tool takes only the parts that were noted
  std::string conda_root;          // of the conda that the script has set up
  bool is_of_wrapper = false;      // it only lists the programs that an installed script calls
  bool has_conda_function = false;
  std::optional<std::string> user_packages;  // that the last Python sees; empty: none
  std::set<std::string> container_paths;     // that the job gives to its own containers
  std::set<std::string> variables_used;
  std::map<std::string, std::set<std::string>> values_assigned;  // to each variable, in any branch or turn of a loop
  std::set<std::string> replaced_paths;
  std::set<std::string> made_folders;       // by the job, for its results
  bool starts_servers = false;              // it may: it runs something in the background
  bool computes_commands = false;           // it runs one that is known only when it runs
  std::set<std::string> files_of_commands;  // from which it may take these

 private:
  std::string note_inside(const std::string& path, const TextScope& scope, PathUse use);
  std::string mounted_file(const std::string& path) const;
  std::string unsent_file_of(const std::string& relative);
  void note_outside(const std::string& word, const std::string& marked, const TextScope& scope, PathUse use);

  const Surroundings& around_;
  CallbackFinder callbacks_;
  std::set<std::pair<std::string, std::size_t>> read_;
  std::set<std::string> settled_;  // paths in the folder that were judged, or that the job writes first
  std::size_t bytes_spent_ = 0;
};

// The readers. They call each other for the files and the commands that a text names.
std::string read_shell(std::string_view text, TextScope& scope, NeedCollector& found);  // returns what it prints
void read_command(const std::vector<std::string>& words, TextScope& scope, NeedCollector& found);
void note_habits(const std::string& program, const std::string& arguments, const TextScope& scope,
                 NeedCollector& found);
void note_apptainer(const std::string& line, NeedCollector& found);
// The environment that a command activates becomes the scope's.
void read_environment_command(const std::vector<std::string>& words, TextScope& scope, NeedCollector& found);
std::string conda_root(const TextScope& scope, const NeedCollector& found);  // empty: unknown
// False for any other file.
bool read_startup_file(const std::string& word, TextScope& scope, NeedCollector& found);
void read_login_files(TextScope& scope, NeedCollector& found);
// What a program needs beside its own file, wherever that lies.
void note_program(const std::string& marked, const TextScope& scope, NeedCollector& found);
// `word` is a program's path, and `sent_file` its file if that is sent.
void note_call(const std::string& word, const std::string& sent_file, const TextScope& scope, NeedCollector& found);
// The first word of a list, or of the arguments of a function.
void note_possible_program(const std::string& word, const TextScope& scope, NeedCollector& found);
// Of a text or a file that may hold commands, one on each line or in quotes.
void note_programs_in_text(const std::string& text, const TextScope& scope, NeedCollector& found);
void note_programs_in_file(const std::string& file, const TextScope& scope, NeedCollector& found);
bool is_runnable(const std::string& marked);
// `user` is a module of Python, a command, or a variable that the job sets.
void note_caches_of(const std::string& user, const TextScope& scope, NeedCollector& found);
// `typed` are the command's words before they were expanded.
void read_module_command(const std::vector<std::string>& typed, const std::vector<std::string>& words, TextScope& scope,
                         NeedCollector& found);
// Of a script that is not sent: a host that has the file may still lack its modules.
void read_modules_outside(const std::string& word, const TextScope& scope, NeedCollector& found);
void read_source(std::string_view text, const TextScope& scope, NeedCollector& found);
void read_python_module(const std::string& name, const TextScope& scope, NeedCollector& found);
// By its #! line; without one as a shell script.
void read_program_text(const std::string& text, TextScope& scope, NeedCollector& found);
// By its name and its first line: as a program, as settings or as data.
void read_named_file(const std::string& file, const TextScope& scope, NeedCollector& found);
// Text in which paths may stand among other words.
void read_words(const std::string& text, const TextScope& scope, PathUse use, NeedCollector& found);
// Replaces ~, variables and commands in $( ).
std::string expand_word(std::string_view word, const TextScope& scope, NeedCollector& found);

// Their arguments are another command.
inline constexpr std::string_view launchers =
    " srun mpirun mpiexec env exec command time timeout nohup nice stdbuf taskset numactl xargs parallel setsid"
    " chrt flock ionice ";
inline constexpr std::size_t program_text_bytes_max = 512u << 10;
inline constexpr int text_depth_max = 24;

}  // namespace hansa::client
