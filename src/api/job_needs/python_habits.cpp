// What Python and its libraries use without being told: the packages in ~/.local, and the caches of models.
#include <filesystem>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/site_abilities.hpp"
#include "hansa/types/translation.hpp"
#include "src/api/job_needs/need_collector.hpp"
#include "src/api/job_needs/python_environment.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/files/files.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

struct LibraryCache {
  const char* folder;         // below ~/.cache
  const char* variable;       // the variable that overrides the folder
  std::string_view further;   // variables that move parts of the cache
  std::string_view users;     // the Python modules and the commands that use the cache
  std::string_view unwanted;  // subfolders that a run can do without
};

constexpr LibraryCache library_caches[] = {
    {"huggingface", "HF_HOME",
     "HF_HUB_CACHE HUGGINGFACE_HUB_CACHE TRANSFORMERS_CACHE HF_DATASETS_CACHE SENTENCE_TRANSFORMERS_HOME",
     " huggingface_hub transformers datasets diffusers sentence_transformers timm peft trl evaluate open_clip vllm "
     "sglang lm_eval unsloth huggingface-cli hf llamafactory-cli ",
     " xet "},
    {"torch", "TORCH_HOME", "", " torch.hub torch.utils.model_zoo torchvision torchaudio timm lpips esm ",
     " kernels "}};

bool holds_files(const std::string& folder) {
  std::error_code error;
  return std::filesystem::is_directory(folder, error) && !std::filesystem::is_empty(folder, error) && !error;
}

void note_cache_folder(const std::string& marked, bool is_written, const TextScope& scope, NeedCollector& found) {
  const auto path = scope.path_of(marked);
  if (marked.empty() || !holds_files(path)) return;
  if (path_is_within(path, found.around().folder)) return void(found.note_path(marked, scope, PathUse::handled));
  found.add({.kind = marked.starts_with(from_home) ? NeedKind::home
                     : marked.starts_with('/')     ? NeedKind::path
                                                   : NeedKind::parent,
             .text = tr("may read the cache {}", staging::in_quotes(path)),
             .path = path,
             .access = is_written ? PathAccess::written : PathAccess::read,
             .is_cache = true},
            scope);
}

// Notes each subfolder of the cache, but not its top folder, which holds login tokens. The subfolders for data sets
// must be writable, because Hugging Face creates lock files even to read them.
void note_cache(const LibraryCache& cache, const TextScope& scope, NeedCollector& found) {
  for (const auto& name : split_at_any(cache.further, " "))
    note_cache_folder(scope.variable(name), name == "HF_DATASETS_CACHE", scope, found);
  const auto caches = scope.variable("XDG_CACHE_HOME");
  const auto named = scope.variable(cache.variable);
  const auto top =
      !named.empty() ? named : (caches.empty() ? scope.variable("HOME") + "/.cache" : caches) + "/" + cache.folder;
  if (!found.prefixes.insert(scope.path_of(top)).second) return;
  const auto opened = staging::open_folder(scope.path_of(top));
  if (!opened) return;
  // Hosts drop session variables such as XDG_CACHE_HOME, so name the cache in the library's own variable.
  if (named.empty() && caches.starts_with('/')) found.needs.variables[cache.variable] = top;
  for (const auto& name : staging::names_in(opened->get())) {
    if (!is_among(name, cache.unwanted))
      note_cache_folder(std::string(top).append("/").append(name), is_among(name, " datasets metrics modules "), scope,
                        found);
  }
}

std::string user_base_of(const TextScope& scope) {
  const auto named = scope.variable("PYTHONUSERBASE");
  return scope.path_of(named.empty() ? scope.variable("HOME") + "/.local" : named);
}

void note_user_packages(const std::string& interpreter, const TextScope& scope, NeedCollector& found) {
  const auto venv = small_text_file(plain_path(interpreter + "/../../pyvenv.cfg"));
  found.user_packages = "";
  if (!scope.variable("PYTHONNOUSERSITE").empty() || venv.find("site-packages = false") != venv.npos) return;
  const auto version = std::filesystem::path(real_path(interpreter)).filename().string();
  const auto packages = user_base_of(scope) + "/lib/" + version + "/site-packages";
  if (!holds_files(packages)) return;
  found.user_packages = packages;
  found.needs.named_environments.insert(packages);
  if (is_on_every_machine(interpreter)) found.needs.host_labels.insert(interpreter_label(interpreter, version));
}

// Sends a small launcher script, as `pip install --user` writes them, with the job, and reads its imports.
void note_user_script(const std::string& path, const TextScope& scope, NeedCollector& found) {
  const auto text = small_text_file(path);
  if (!text.starts_with("#!/") || text.size() > 1'024 || text.find("sys.exit(") == text.npos) return;
  if (!found.needs.single_files.emplace(path, text).second) return;
  auto child = scope.for_file(path);
  read_program_text(text, child, found);
}

}  // namespace

void note_caches_of(const std::string& user, const TextScope& scope, NeedCollector& found) {
  for (const auto& cache : library_caches) {
    if (user == cache.variable || is_among(user, cache.users)) note_cache(cache, scope, found);
  }
}

void note_program(const std::string& marked, const TextScope& scope, NeedCollector& found) {
  if (marked.empty()) return;
  const auto path = scope.path_of(marked);
  const auto name = path.substr(path.rfind('/') + 1);
  const auto environment = environment_of_program(path);
  const bool is_python = is_python_name(name);
  if (is_python || (!environment.empty() && !is_among(name, " conda mamba micromamba "))) {
    note_user_packages(is_python ? path : environment + "/bin/python", scope, found);
    if (scope.variable("HF_HUB_OFFLINE") == "1") note_caches_of("huggingface_hub", scope, found);
  }
  if (path_is_within(path, found.around().folder) || !path_exists(path)) return;
  note_caches_of(name, scope, found);
  if (staging::parent_of(path) == user_base_of(scope) + "/bin") note_user_script(path, scope, found);
  if (name == "micromamba" && !is_on_every_machine(path) && environment.empty()) found.needs.single_files[path] = {};
  if (!path.starts_with("/usr/local/")) return;
  if (name == "micromamba" && staging::parent_of(path) == "/usr/local/bin") {
    found.needs.host_labels.insert(interpreter_label(path, name));
  } else {
    found.add({NeedKind::software, tr("takes {} from {}", staging::shown_path(name), staging::in_quotes(path)), path},
              scope);
  }
}

}  // namespace hansa::client
