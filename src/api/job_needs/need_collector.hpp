// Collects what a job needs from outside its folder: the paths, programs and addresses found in its scripts.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "src/api/job_needs/callback_address.hpp"
#include "src/api/job_needs/job_needs.hpp"

namespace hansa::client {

// Marks put before a path that was built from the job's folder or from the home folder. At another site, the job would
// build a different path.
inline constexpr char from_folder = '\1';
inline constexpr char from_home = '\2';
// Stands for text that is known only when the job runs.
inline constexpr const char* unknown_text = "*";

// The state of the process that would run the script or source text being read.
struct TextScope {
  std::string folder;  // the working directory
  JobVariables variables;
  std::string file = {};  // the file that holds the text; empty: the job's script
  int depth = 0;          // how deeply this text is nested in other texts
  // How the job uses the paths in the words that are being read.
  PathAccess access = PathAccess::read;
  bool only_assigns = false;
  bool is_startup = false;  // the text is ~/.bashrc or the like, which names much that a job never uses

  TextScope for_file(const std::string& path) const;
  void set_arguments(const std::vector<std::string>& arguments);
  std::string variable(const std::string& name) const;
  // The absolute path that a word means. It may begin with the mark from_folder or from_home.
  std::string resolve(const std::string& word) const;
  std::string path_of(const std::string& word) const;  // like resolve(), but normalised and without the mark
  // The path of `name` in the first of `folders` that has it, or "".
  std::string search(const std::vector<std::string>& folders, const std::string& name) const;
};

std::string without_marks(std::string text);

enum class PathUse : std::uint8_t {
  read,
  handled,  // the job passes the file around, but its content needs no reading
  written,
  mentioned,  // the path appears in data or prose, so it counts only if it exists
};

class NeedCollector {
 public:
  explicit NeedCollector(const Surroundings& where) : around_(where) {}

  // Both return the file's absolute path if the file is sent with the job, else "".
  std::string note_path(const std::string& word, const TextScope& scope, PathUse use);
  std::string note_software(const std::string& path, const std::string& name, const TextScope& scope);

  // Returns up to 32 of the job's sent files that match `word`, which holds wildcards or unknown text.
  std::vector<std::string> files_matching(const std::string& word, const TextScope& scope);

  void note_mounts(const std::string& list, const TextScope& scope);  // "SOURCE:TARGET,…"
  // Remembers a file that may list commands. These files are read last, and only if the job builds a command.
  void note_file_of_commands(const std::string& word, const TextScope& scope);
  void note_repository(const TextScope& scope);
  void note_address(std::string_view line, const TextScope& scope);
  // Notes the architecture and the libraries that an ELF file needs. Returns false for any other file.
  bool note_compiled(const std::string& file, const TextScope& scope);
  void add(Finding finding, const TextScope& scope);

  // As split_at_any(), but the path of the job's folder stays whole, whatever its name holds.
  std::vector<std::string> split_paths(std::string_view text, std::string_view marks) const;
  // Returns the beginning of a text file. Returns nothing if it was read before, or the job has used its read limit.
  std::optional<std::string> read_once(const std::string& file, std::size_t bytes_max);
  // Counts text that was read or expanded against the limit for one job. Returns false once that limit is reached.
  bool spend(std::size_t bytes);

  const Surroundings& around() const { return around_; }

  JobNeeds needs;
  std::set<std::string> prefixes;  // folders of which the job needs only the subfolders that were noted
  std::string conda_root;          // the installation of conda that the script has set up
  bool is_of_wrapper = false;      // this collector only lists the programs that an installed wrapper calls
  bool has_conda_function = false;
  std::optional<std::string> user_packages;  // the user's site-packages for the last Python called; empty: none
  std::set<std::string> container_paths;     // mount targets inside the job's own containers
  std::set<std::string> variables_used;
  std::map<std::string, std::set<std::string>> values_assigned;  // by variable, from all branches and loop passes
  std::set<std::string> replaced_paths;
  std::set<std::string> made_folders;       // folders that the job creates for its results
  bool starts_servers = false;              // the job runs something in the background, which may be a server
  bool computes_commands = false;           // the job runs a command that is known only at run time
  std::set<std::string> files_of_commands;  // files from which the job may take such commands

 private:
  std::string note_inside(const std::string& path, const TextScope& scope, PathUse use);
  std::string mounted_file(const std::string& path) const;
  std::string unsent_file_of(const std::string& relative);
  void note_outside(const std::string& word, const std::string& marked, const TextScope& scope, PathUse use);

  const Surroundings& around_;
  CallbackFinder callbacks_;
  std::set<std::pair<std::string, std::size_t>> read_;
  std::set<std::string> settled_;  // paths in the folder that were checked already, or that the job writes first
  std::size_t bytes_spent_ = 0;
};

// The readers. They call each other for the files and the commands that a text names.
std::string read_shell(std::string_view text, TextScope& scope, NeedCollector& found);  // returns the script's output
void read_command(const std::vector<std::string>& words, TextScope& scope, NeedCollector& found);
void note_habits(const std::string& program, const std::string& arguments, const TextScope& scope,
                 NeedCollector& found);
void note_apptainer(const std::string& line, NeedCollector& found);
// If the command activates an environment, as `conda activate` does, sets the variables in `scope` to match.
void read_environment_command(const std::vector<std::string>& words, TextScope& scope, NeedCollector& found);
std::string conda_root(const TextScope& scope, const NeedCollector& found);  // empty: unknown
// If `marked` is pyenv or one of its shims, notes what that needs. Returns the program that runs in the end.
std::string follow_pyenv(const std::string& marked, const TextScope& scope, NeedCollector& found);
// Reads ~/.bashrc or another startup file of a shell. Returns false if `word` names any other file.
bool read_startup_file(const std::string& word, TextScope& scope, NeedCollector& found);
void read_login_files(TextScope& scope, NeedCollector& found);
// Notes what a program needs beside its own file, such as its environment. `marked` is a path from resolve().
void note_program(const std::string& marked, const TextScope& scope, NeedCollector& found);
// Notes that the job calls the program at the path `word`. `sent_file` is that file if it is sent with the job.
void note_call(const std::string& word, const std::string& sent_file, const TextScope& scope, NeedCollector& found);
// Notes a word that may name a program, such as the first item of a list or the first argument of a function.
void note_possible_program(const std::string& word, const TextScope& scope, NeedCollector& found);
// Both note the possible programs in a text that may hold commands, one on each line or in quotes.
void note_programs_in_text(const std::string& text, const TextScope& scope, NeedCollector& found);
void note_programs_in_file(const std::string& file, const TextScope& scope, NeedCollector& found);
bool is_runnable(const std::string& marked);
// Notes the model caches that `user` may read. `user` is a Python module, a command, or a variable that the job sets.
void note_caches_of(const std::string& user, const TextScope& scope, NeedCollector& found);
// `typed` are the command's words before they were expanded.
void read_module_command(const std::vector<std::string>& typed, const std::vector<std::string>& words, TextScope& scope,
                         NeedCollector& found);
// Notes the modules that an unsent script loads: a host that has the script may still lack its modules.
void read_modules_outside(const std::string& word, const TextScope& scope, NeedCollector& found);
void read_source(std::string_view text, const TextScope& scope, NeedCollector& found);
void read_python_module(const std::string& name, const TextScope& scope, NeedCollector& found);
// Reads a script in the language that its #! line names, or as a shell script if it has no such line.
void read_program_text(const std::string& text, TextScope& scope, NeedCollector& found);
// Reads a file as a program, as settings or as data, depending on its name and its first line.
void read_named_file(const std::string& file, const TextScope& scope, NeedCollector& found);
// Notes the paths in a text that may also hold other words.
void read_words(const std::string& text, const TextScope& scope, PathUse use, NeedCollector& found);
// Replaces ~, variables and commands in $( ).
std::string expand_word(std::string_view word, const TextScope& scope, NeedCollector& found);

// Programs that run their arguments as another command.
inline constexpr std::string_view launchers =
    " srun mpirun mpiexec env exec command time timeout nohup nice stdbuf taskset numactl xargs parallel setsid"
    " chrt flock ionice ";
inline constexpr std::size_t program_text_bytes_max = 512u << 10;
inline constexpr int text_depth_max = 24;

}  // namespace hansa::client
