#include "src/job_description/script_paths.hpp"

#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "hansa/types/modules.hpp"
#include "hansa/types/utf8.hpp"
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

// A pattern of awk or sed looks like a path too. Nodes may have folders that this machine lacks.
bool is_path_of_site(const std::string& path) {
  const auto parts = split(path, '/');
  if (parts.empty()) return false;
  const auto is_among = [&](std::string_view names) {
    return names.find(" " + parts[0] + " ") != std::string_view::npos;
  };
  if (is_among(" bin dev etc lib lib64 proc run sbin sys usr . ") || path == "/var/tmp") return false;
  if (parts[0] == "tmp") return parts.size() > 1 && ::access(("/tmp/" + parts[1]).c_str(), F_OK) == 0;
  return is_among(" apps data datasets gpfs lustre nfs project projects public scratch share shared work ") ||
         ::access(("/" + parts[0]).c_str(), F_OK) == 0;
}

}  // namespace

std::vector<std::string> paths_named_in(std::string_view script, const std::string& home) {
  constexpr std::size_t paths_max = 64;
  constexpr std::size_t path_bytes_max = 1'000;
  auto text = without_comments(script);
  std::erase(text, '"');
  std::replace_if(
      text.begin(), text.end(),
      [](char c) { return std::string_view("\t\n'`=:,;|&<>([").find(c) != std::string_view::npos; }, ' ');
  std::vector<std::string> paths;
  for (auto word : split(text, ' ')) {
    for (const std::string_view name : {"~/", "$HOME/", "${HOME}/"}) {
      if (word.starts_with(name) && !home.empty()) word.replace(0, name.size() - 1, home);
    }
    if (!word.starts_with('/') || word.starts_with("//") || word.size() > path_bytes_max) continue;
    word = std::filesystem::path(word.substr(0, word.find_first_of("$*?{)]\\"))).lexically_normal();
    if (word.ends_with('/')) word.pop_back();
    const auto shown = shown_as_utf8(word);  // sites compare it with the folders that they declare, which are UTF-8
    if (std::find(paths.begin(), paths.end(), shown) == paths.end() && is_path_of_site(word)) paths.push_back(shown);
    if (paths.size() == paths_max) break;
  }
  return paths;
}

std::string tool_that_needs_home(std::string_view script) {
  constexpr std::pair<const char*, const char*> signs[] = {
      {"distributed.cli.dask", "dask"}, {"dask-worker", "dask"},
      {"dask worker", "dask"},          {"batchspawner-singleuser", "batchspawner"},
      {"jupyter", "Jupyter"},           {"process_worker_pool", "parsl"},
      {"submitit.core", "submitit"},    {"snakemake ", "Snakemake"},
      {"nextflow ", "Nextflow"},        {"nxf_main", "Nextflow"},
      {"ipengine", "ipyparallel"},      {"scontrol requeue", "scontrol requeue"}};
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
