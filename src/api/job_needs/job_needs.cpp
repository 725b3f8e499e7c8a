#include "src/api/job_needs/job_needs.hpp"

#include <filesystem>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/job_needs/need_collector.hpp"
#include "src/api/job_needs/python_environment.hpp"
#include "src/api/job_options/script_paths.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/files/files.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

constexpr std::size_t data_bytes_max = 32u << 10;

constexpr std::string_view source_endings = " .py .R .r .jl .pl .rb .js .m .lua .do .tcl .c .cc .cpp .cu .f90 ";
constexpr std::string_view shell_endings = " .sh .bash .slurm .sbatch ";
constexpr std::string_view settings_endings =
    " .yaml .yml .toml .ini .cfg .conf .config .nml .mk Makefile makefile GNUmakefile ";
constexpr std::string_view prose_endings = " .md .rst .html .log .out .err ";

// Libraries connect to the servers in these variables, even if the job's script never mentions them.
constexpr const char* server_variables[] = {"MLFLOW_TRACKING_URI",    "WANDB_BASE_URL", "RAY_ADDRESS",
                                            "DASK_SCHEDULER_ADDRESS", "DATABASE_URL",   "PGHOST"};

// The folder and the variables that the job starts with at any site.
TextScope scope_of_job(const Surroundings& around) {
  TextScope scope{.folder = from_folder + around.folder, .variables = around.variables};
  std::erase_if(scope.variables, [](const auto& variable) {
    const auto& name = variable.first;
    return name.starts_with("SLURM_") || name.starts_with("HANSA_") || is_among(name, " SHELL HOSTNAME OLDPWD _ ");
  });
  for (const auto* name : {"SLURM_SUBMIT_DIR", "PBS_O_WORKDIR"}) scope.variables[name] = scope.folder;
  scope.variables["HOME"] = from_home + (around.home.empty() ? "/home" : around.home);
  scope.variables["TMPDIR"] = std::string("/tmp/") + unknown_text;
  if (around.has_workspace) scope.variables["HOME"] = scope.variables["TMPDIR"];
  char host[256] = {};
  ::gethostname(host, sizeof host - 1);
  scope.variables["SLURM_SUBMIT_HOST"] = host;
  return scope;
}

void read_settings(const std::string& text, TextScope& scope, PathUse use, NeedCollector& found) {
  for (const auto& line : split_at_any(text, "\r\n")) {
    const auto content = line.substr(0, line.find('#'));
    scope.access = suggests_output(content.substr(0, content.find_first_of(":=/"))) ? PathAccess::may_be_written
                                                                                    : PathAccess::read;
    if (use == PathUse::read) found.note_address(content, scope);
    for (auto word : found.split_paths(content, " \t\"'=:,;[]<>")) {
      if (word.starts_with("$(HOME)")) word.replace(0, 7, "$HOME");  // make's spelling of $HOME
      if (word == "~" || word.find("$(") != word.npos || word.find_first_of("/$.") == word.npos) continue;
      if (use == PathUse::read) {
        read_words(expand_word(word, scope, found), scope, use, found);
      } else if (word.find('/') != word.npos) {
        found.note_path(expand_word(word, scope, found), scope, use);
      }
    }
  }
}

// Drops the finding for a folder that the job only uses as the prefix of other paths that were found.
void drop_prefixes(NeedCollector& found) {
  std::set<std::string> paths{found.around().folder};
  for (const auto& finding : found.needs.findings) paths.insert(finding.path);
  std::erase_if(found.needs.findings, [&](const Finding& finding) {
    if (finding.kind == NeedKind::environment || !(finding.is_prefix || found.prefixes.contains(finding.path)))
      return false;
    const auto below = paths.lower_bound(finding.path + "/");
    return below != paths.end() && path_is_within(*below, finding.path);
  });
}

void add_named_environments(JobNeeds& needs) {
  for (const auto& finding : needs.findings) {
    const auto folder = finding.kind == NeedKind::environment ? finding.path : environment_of_program(finding.path);
    if (!folder.empty()) needs.named_environments.insert(folder);
  }
}

}  // namespace

void read_words(const std::string& text, const TextScope& scope, PathUse use, NeedCollector& found) {
  const auto parts = found.split_paths(text, " \t\n\"'=:,;|&<>()[]");
  const bool is_one_path = parts.size() > 1 && path_exists(without_marks(scope.resolve(text)));
  for (auto part : is_one_path ? std::vector{text} : parts) {
    if (part == ".." && text.find(' ') != text.npos) continue;
    if (part.size() > 2 && part[0] == '-' && part[1] != '-') part.erase(0, 2);  // strips the -I of -I../include
    const auto file = found.note_path(part, scope, use);
    if (use != PathUse::read) continue;
    read_named_file(file, scope, found);
    for (const auto& each : found.files_matching(part, scope)) read_named_file(each, scope, found);
  }
}

void read_named_file(const std::string& file, const TextScope& scope, NeedCollector& found) {
  if (file.empty() || scope.depth > text_depth_max) return;
  const std::filesystem::path path(file);
  const auto ending = (path.has_extension() ? path.extension() : path.filename()).string();
  if (is_among(ending, prose_endings)) return;
  const bool is_source = is_among(ending, source_endings);
  const bool is_shell = is_among(ending, shell_endings);
  const auto text = found.read_once(file, is_source || is_shell ? program_text_bytes_max : data_bytes_max);
  if (!text) return;
  auto inside = scope.for_file(file);
  if (is_source) return read_source(*text, inside, found);
  if (is_shell || text->starts_with("#!")) return read_program_text(*text, inside, found);
  const bool is_settings =
      is_among(ending, settings_endings) || (ending == ".json" && text->size() < data_bytes_max / 4);
  read_settings(*text, inside, is_settings ? PathUse::read : PathUse::mentioned, found);
}

bool Surroundings::sends_any_of(const std::string& path) const {
  if (!path.starts_with(folder + "/")) return false;
  const auto relative = path.substr(folder.size() + 1);
  const auto below = sent_files.lower_bound(relative + "/");
  return sent_files.contains(relative) || (below != sent_files.end() && path_is_within(*below, relative));
}

JobNeeds find_needs(const Work& work, const Surroundings& around) {
  NeedCollector found(around);
  found.made_folders = around.output_folders;
  auto scope = scope_of_job(around);
  scope.set_arguments(work.arguments);
  if (const auto tool = workflow_tool_of(work.script + "\n" + scope.variable("@"))) {
    found.needs.is_workflow_step = tool->is_step;
    if (!tool->is_step) found.add({.text = tr("uses {}", tool->name)}, scope);
    if (tool->is_step && !around.is_prepared)
      found.add({.text = tr("uses {}, whose steps leave once you have run hansa prepare in this folder", tool->name)},
                scope);
  }
  found.note_path(around.start_folder, scope, PathUse::written);
  if (!around.start_folder.empty()) scope.folder = scope.resolve(around.start_folder);
  found.note_mounts(expand_word(around.container_mounts, scope, found), scope);
  std::vector<std::string> arguments;
  for (const auto& word : work.arguments)
    arguments.push_back(word.starts_with('~') ? expand_word(word, scope, found) : word);
  if (work.script.empty()) {
    read_command(arguments, scope, found);
  } else {
    auto of_script = scope;
    read_program_text(work.script, of_script, found);
    for (const auto& word : arguments) read_words(expand_word(word, scope, found), scope, PathUse::read, found);
    found.note_address(scope.variable("@"), scope);
  }
  if (found.computes_commands) {
    for (const auto& file : found.files_of_commands) note_programs_in_file(file, scope, found);
  }
  for (const auto* name : server_variables) found.note_address("server " + scope.variable(name), scope);
  for (auto& finding : found.needs.findings) {
    finding.is_file &= !found.made_folders.contains(finding.path);
    finding.is_replaced = found.replaced_paths.contains(finding.path);
  }
  std::erase_if(found.needs.findings, [&](const Finding& f) { return is_within_any(f.path, found.container_paths); });
  drop_prefixes(found);
  add_named_environments(found.needs);
  return std::move(found.needs);
}

// The image is not inspected. Assume that it has the usual software folders, and every folder that this machine lacks.
bool belongs_to_image(const Finding& finding, const Surroundings& around) {
  if (finding.kind == NeedKind::environment) return true;
  if (finding.kind != NeedKind::path && finding.kind != NeedKind::software) return false;
  const auto parts = split_at_any(finding.path, "/");
  if (parts.empty() || (around.home.size() > 1 && path_is_within(finding.path, plain_path(around.home)))) return false;
  if (is_among(parts[0], " app opt root usr workspace ")) return true;
  if (parts[0] == "var") return !path_is_within(finding.path, "/var/tmp");
  if (!is_among(parts[0], " home media mnt srv ")) return !path_exists("/" + parts[0]);
  return parts.size() == 1 || !path_exists("/" + parts[0] + "/" + parts[1]);
}

std::string plain_path(const std::string& path) {
  auto plain = std::filesystem::path(path).lexically_normal().string();
  if (plain.size() > 1 && plain.ends_with('/')) plain.pop_back();
  return plain;
}

bool is_on_every_machine(const std::string& path) {
  return path.size() < 2 ||
         is_among(path.substr(1, path.find('/', 1) - 1), " bin dev etc lib lib64 proc run sbin sys usr ");
}

bool is_within_any(const std::string& path, const std::set<std::string>& folders) {
  for (auto above = path; !above.empty() && !folders.empty(); above = staging::parent_of(above)) {
    if (folders.contains(above)) return true;
  }
  return false;
}

std::string real_path(const std::string& path) {
  std::error_code error;
  const auto real = std::filesystem::weakly_canonical(path, error);
  return error ? path : plain_path(real);
}

std::string small_text_file(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error)) return {};
  const auto text = staging::read_file(path, 256u << 10);
  return text ? text_of_file(*text) : "";
}

bool path_exists(const std::string& path) {
  return ::access(path.c_str(), F_OK) == 0;
}

}  // namespace hansa::client
