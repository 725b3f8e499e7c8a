#include "src/api/job_options/script_paths.hpp"

#include <algorithm>
#include <set>
#include <span>

#include "hansa/types/modules.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/api/job_options/shell_words.hpp"

namespace hansa::client {
namespace {

std::string without_comments(std::string_view script) {
  std::string text;
  for (const auto& line : split(script, '\n')) {
    if (line.starts_with("#!")) text += line.substr(2) + '\n';
    if (!line.starts_with('#')) text += line.substr(0, std::min(line.find(" #"), line.find("\t#"))) + '\n';
  }
  return text;
}

struct ToolSign {
  const char* tool;
  std::string_view programs;     // the programs or Python modules that reveal the tool
  std::string_view later_words;  // one of these must follow on the same line; empty: no such condition
  bool is_step = false;
};

// The order matters: each word of a script gets the first entry that matches it.
constexpr ToolSign tool_signs[] = {
    {"dask",
     " dask-worker dask-cuda-worker distributed.cli.dask_worker distributed.cli.dask_spec "
     "distributed.cli.dask_scheduler ",
     ""},
    {"dask", " dask ", " worker scheduler "},
    {"batchspawner", " batchspawner-singleuser ", ""},
    {"Jupyter", " jupyter-lab jupyter-notebook jupyter-server jupyterhub-singleuser ", ""},
    {"Jupyter", " jupyter ", " lab notebook server kernel console "},
    {"Jupyter", " -m ", " jupyterlab jupyter_server "},
    {"parsl", " process_worker_pool process_worker_pool.py ", ""},
    {"ipyparallel", " ipengine ipyparallel.engine ", ""},
    {"Nextflow", " nextflow ", " run "},
    {"Nextflow", " nxf_main ", "", true},
    {"submitit", " submitit.core._submit ", "", true},
    {"Snakemake", " snakemake ", " --mode ", true},
    {"Snakemake", " snakemake ",
     " --cluster --cluster-sync --drmaa --executor -e --profile --slurm --workflow-profile "},
    {"Snakemake", " snakemake ", "", true}};

// Scans backwards, so that the `later_words` of a sign are known by the time its program is reached.
std::vector<const ToolSign*> signs_in(std::string_view line) {
  std::vector<const ToolSign*> found;
  std::set<const ToolSign*> completed;
  const auto words = split_at_any(line, " \t\"'`=;&|()");
  for (auto word = words.rbegin(); word != words.rend(); ++word) {
    const auto* fitting = std::ranges::find_if(tool_signs, [&](const ToolSign& sign) {
      return (sign.later_words.empty() || completed.contains(&sign)) &&
             is_among(word->substr(word->rfind('/') + 1), sign.programs);
    });
    if (fitting != std::end(tool_signs)) found.push_back(fitting);
    for (const auto& sign : tool_signs) {
      if (is_among(*word, sign.later_words)) completed.insert(&sign);
    }
  }
  return found;
}

// Without comments, and with continued lines joined.
std::vector<std::string> command_lines(std::string_view script) {
  auto text = without_comments(script);
  for (auto at = text.find("\\\n"); at != std::string::npos; at = text.find("\\\n", at)) text.replace(at, 2, "  ");
  return split(text, '\n');
}

// Reads the options after "srun". It stops at the first word that may be the program, whose own -n means something
// else.
bool step_leaves_ranks_to_default(std::span<const std::string> words, bool has_several_tasks) {
  bool is_several = has_several_tasks;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const auto& word = words[i];
    if (word.find_first_of("-$0123456789") != 0) break;
    const auto option = word.starts_with("--") ? word.substr(0, word.find('=')) : word.substr(0, 2);
    auto value = word == option && i + 1 < words.size() ? words[i + 1] : word.substr(option.size());
    if (value.starts_with('=')) value.erase(0, 1);
    if (option == "--mpi") return false;
    const bool is_total = option == "-n" || option == "--ntasks";
    if (is_total && value == "1") return false;
    const auto count = parse_count(value);
    if ((is_total || option == "--ntasks-per-node") && count && *count > 1) is_several = true;
  }
  return is_several;
}

}  // namespace

std::optional<WorkflowTool> workflow_tool_of(std::string_view script) {
  std::optional<WorkflowTool> found;
  for (const auto& line : command_lines(script)) {
    for (const auto* sign : signs_in(line)) {
      if (!found || found->is_step) found = WorkflowTool{sign->tool, sign->is_step};
    }
  }
  return found;
}

bool needs_pmi(std::string_view script) {
  if (!script.contains("srun")) return false;
  const auto text = without_comments(script);
  const auto has = [&](const char* part) { return text.contains(part); };
  if (has("--mpi=pmi") || has("--mpi pmi") || has("SLURM_MPI_TYPE=pmi")) return true;
  const auto modules = modules_loaded_by(script);
  const auto is_mpi = [](const std::string& name) {
    return !name.contains("compil") && (name.contains("mpi") || name.contains("MPI") || name.contains("mvapich"));
  };
  return has("srun ") && !has("--mpi=none") && std::any_of(modules.begin(), modules.end(), is_mpi);
}

bool leaves_ranks_to_default(std::string_view script, bool has_several_tasks) {
  if (!script.contains("srun")) return false;
  bool is_left = false;
  for (const auto& line : command_lines(script)) {
    const auto words = split_at_any(line, " \t\r\"'`;&|()[],");
    for (auto word = words.begin(); word != words.end(); ++word) {
      if (word->starts_with("SLURM_MPI_TYPE=")) return is_left;
      if (word->substr(word->find_last_of("/=") + 1) != "srun") continue;
      is_left = is_left || step_leaves_ranks_to_default({word + 1, words.end()}, has_several_tasks);
    }
  }
  return is_left;
}

std::vector<std::pair<std::string, std::string>> assignments_in(std::string_view script) {
  auto text = without_comments(script);
  std::erase_if(text, [](char c) { return c == '"' || c == '\''; });
  std::vector<std::pair<std::string, std::string>> found;
  for (const auto& word : split_at_any(text, " \t\r\n`;&|(),")) {
    const auto length = name_length(word);
    if (length > 0 && word[length] == '=' && word.find('$') == std::string::npos)
      found.emplace_back(word.substr(0, length), word.substr(length + 1));
  }
  return found;
}

}  // namespace hansa::client
