#include "messages/centres.hpp"
#include "src/site/config/setting.hpp"

namespace hansa {

std::vector<Setting> centre_settings() {
  const auto read = [](const toml::node& node, SiteConfig& config) {
    const auto margin = node.is_number() ? node.value<double>() : std::nullopt;
    if (!margin || !(*margin >= 0 && *margin <= 1)) return false;
    config.centre_margin = margin;
    return true;
  };
  const auto write = [](const SiteConfig& config) {
    return config.centre_margin ? format_real(*config.centre_margin) : "";
  };
  return {{.table = "centre",
           .key = "margin",
           .allowed = ReasonCode::allows_margin,
           .meaning = "What this centre adds to the price of each job that it passes on, in both directions.",
           .read = read,
           .write = write}};
}

}  // namespace hansa
