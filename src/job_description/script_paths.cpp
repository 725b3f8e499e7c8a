#include "src/job_description/script_paths.hpp"

#include <algorithm>

#include "hansa/types/modules.hpp"
#include "src/job_description/formats.hpp"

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

}  // namespace

std::string tool_that_needs_home(std::string_view script) {
  constexpr std::pair<const char*, const char*> signs[] = {
      {"distributed.cli.dask", "dask"}, {"dask-worker", "dask"},
      {"dask worker", "dask"},          {"batchspawner-singleuser", "batchspawner"},
      {"jupyter", "Jupyter"},           {"process_worker_pool", "parsl"},
      {"submitit.core", "submitit"},    {"snakemake ", "Snakemake"},
      {"nextflow ", "Nextflow"},        {"nxf_main", "Nextflow"},
      {"ipengine", "ipyparallel"}};
  const auto text = without_comments(script);
  for (const auto& [sign, tool] : signs) {
    if (text.find(sign) != std::string::npos) return tool;
  }
  return {};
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
