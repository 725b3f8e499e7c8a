#include "src/api/job_options/script_paths.hpp"

#include <algorithm>
#include <set>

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

}  // namespace

std::optional<WorkflowTool> workflow_tool_of(std::string_view script) {
  auto text = without_comments(script);
  for (auto at = text.find("\\\n"); at != std::string::npos; at = text.find("\\\n", at)) text.replace(at, 2, "  ");
  std::optional<WorkflowTool> found;
  for (const auto& line : split(text, '\n')) {
    for (const auto* sign : signs_in(line)) {
      if (!found || found->is_step) found = WorkflowTool{sign->tool, sign->is_step};
    }
  }
  return found;
}

bool needs_pmi(std::string_view script) {
  if (script.find("srun") == std::string_view::npos) return false;
  const auto text = without_comments(script);
  const auto has = [&](const char* part) { return text.find(part) != std::string::npos; };
  if (has("--mpi=pmi") || has("--mpi pmi") || has("SLURM_MPI_TYPE=pmi")) return true;
  const auto modules = modules_loaded_by(script);
  const auto is_mpi = [](const std::string& name) {
    return name.find("compil") == std::string::npos &&
           (name.find("mpi") != std::string::npos || name.find("MPI") != std::string::npos ||
            name.find("mvapich") != std::string::npos);
  };
  return has("srun ") && !has("--mpi=none") && std::any_of(modules.begin(), modules.end(), is_mpi);
}

}  // namespace hansa::client
