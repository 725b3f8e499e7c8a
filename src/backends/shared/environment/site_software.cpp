#include "src/backends/shared/environment/site_software.hpp"

#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>

#include "hansa/types/modules.hpp"
#include "hansa/types/utf8.hpp"

namespace hansa {
namespace {

// `depth_left` ends circles of links.
void find_modules(const std::filesystem::path& folder, const std::string& above, int depth_left,
                  std::set<std::string>& labels) {
  std::error_code error, unused;
  for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end; entry.increment(error)) {
    const auto& path = entry->path();
    const auto name = (path.extension() == ".lua" ? path.stem() : path.filename()).string();
    if (!is_module_name(name) || !is_module_name(above + name) || name == "default") continue;
    if (entry->is_regular_file(unused)) labels.insert(module_label(above + name));
    if (depth_left > 0 && entry->is_directory(unused)) find_modules(path, above + name + "/", depth_left - 1, labels);
  }
}

}  // namespace

Result<std::string> read_preparation(const std::string& path) {
  constexpr std::uintmax_t bytes_max = 65'536;  // it becomes one argument of a shell
  if (path.empty()) return std::string();
  const auto wrong = [&](const std::string& what) { return refusal("backend.environment: " + path + " " + what); };
  std::error_code error;
  const auto bytes = std::filesystem::file_size(path, error);
  if (error) return wrong("can't be read: " + error.message());
  if (bytes > bytes_max) return wrong("is larger than 64 KiB: let it source other files");
  std::ifstream file(path, std::ios::binary);
  if (!file) return wrong("can't be read: give hansad permission to read it");
  const auto saved = text_of_file({std::istreambuf_iterator<char>(file), {}});
  if (saved.find('\0') != std::string::npos) return wrong("is not text: save it as UTF-8");
  std::string text;
  for (std::size_t at = 0; at < saved.size(); ++at) {
    if (saved.compare(at, 2, "\r\n") != 0) text += saved[at] == '\r' ? '\n' : saved[at];
  }
  return text;
}

Result<std::vector<std::string>> module_labels_in(const std::vector<std::string>& folders) {
  constexpr int depth_max = 4;
  std::set<std::string> labels, names;
  for (const auto& folder : folders) find_modules(folder, "", depth_max, labels);
  for (const auto& label : labels) names.insert(label.substr(0, label.find('=')));
  if (names.size() > module_labels_max) {
    return refusal("backend.module_paths holds " + std::to_string(names.size()) + " modules, and a site can announce " +
                   std::to_string(module_labels_max) + ": name fewer folders");
  }
  const auto& announced = labels.size() > module_labels_max ? names : labels;
  return std::vector<std::string>(announced.begin(), announced.end());
}

}  // namespace hansa
