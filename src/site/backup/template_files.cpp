#include "src/site/backup/template_files.hpp"

#include <filesystem>

#include "src/base/toml/parse_toml.hpp"
#include "src/files/files.hpp"
#include "src/files/images/reference.hpp"

namespace hansa {
namespace {

// A catalogue that does not parse counts as empty: a half-finished edit must not make the backup fail.
toml::table catalogue_or_empty(const std::string& path) {
  const auto bytes = staging::read_file(path, 1u << 20);
  auto root = bytes ? parse_toml(*bytes, path) : bytes.error();
  return root ? std::move(*root) : toml::table();
}

}  // namespace

std::set<std::string> files_of_templates(const std::string& catalogue) {
  std::set<std::string> files{std::filesystem::path(catalogue).filename().string()};
  const auto root = catalogue_or_empty(catalogue);
  for (std::size_t i = 0; const auto listed = root["template"][i]; ++i) {
    for (std::size_t k = 0; const auto file = listed["files"][k].value<std::string>(); ++k) files.insert(*file);
    const auto image = images::parse_reference(listed["image"].value_or(std::string()));
    if (image && image->is_archive()) files.insert(image->path);
  }
  return files;
}

}  // namespace hansa
