#include "src/backends/shared/environment/image_entrypoint.hpp"

#include <nlohmann/json.hpp>

namespace hansa {

// Relative paths such as "./start.sh" get the image's WORKDIR in front, because the job starts in another folder.
std::vector<std::string> entrypoint_in(std::string_view config_text) {
  auto config = nlohmann::json::parse(config_text, nullptr, false);
  if (!config.is_object() || !config["config"].is_object()) return {};
  std::vector<std::string> words;
  const auto& folder = config["config"]["WorkingDir"];
  for (const auto& each : config["config"]["Entrypoint"]) {
    if (!each.is_string()) return {};
    auto& word = words.emplace_back(each.get<std::string>());
    const bool is_relative_program = words.size() == 1 && !word.starts_with('/') && word.find('/') != word.npos;
    if (is_relative_program || word.starts_with("./"))
      word.insert(0, (folder.is_string() ? folder.get<std::string>() : "") + "/");
    if (word.find('\0') != word.npos || words.front().empty()) return {};
  }
  return words;
}

}  // namespace hansa
