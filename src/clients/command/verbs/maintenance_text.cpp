#include "src/clients/command/verbs/maintenance_text.hpp"

#include "hansa/types/translation.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/text_width.hpp"
#include "src/clients/command/text/times.hpp"

namespace hansa::client {
namespace {

std::string end_and_reason(const nlohmann::json& window) {
  const auto until = parse_utc(text_of(window, "until"));
  const auto reason = harmless(text_of(window, "reason"));
  return (until ? tr(" until {}", show_moment(*until)) : tr(" until hansa resume")) +
         (reason.empty() ? "" : ": " + reason);
}

// A daemon of an older release has only one window.
nlohmann::json windows_of(const nlohmann::json& status) {
  const auto only = object_of(status, "maintenance");
  if (status.contains("maintenance_windows") || only.empty()) return list_of(status, "maintenance_windows");
  return nlohmann::json::array({only});
}

}  // namespace

std::string window_text(const nlohmann::json& window) {
  const auto from = parse_utc(text_of(window, "from"));
  return (from ? show_moment(*from) : "?") + end_and_reason(window);
}

nlohmann::json drain_of(const nlohmann::json& site) {
  if (!flag_of(site, "draining")) return nlohmann::json::object();
  return object_of(site, site.contains("drain") ? "drain" : "maintenance");
}

std::vector<std::string> maintenance_lines(const nlohmann::json& status) {
  std::vector<std::string> lines;
  const auto drain = drain_of(status);
  if (flag_of(status, "draining")) lines.push_back(tr("drained") + end_and_reason(drain));
  for (const auto& window : windows_of(status)) {
    if (text_of(window, "from") != text_of(drain, "from")) lines.push_back(tr("planned from {}", window_text(window)));
  }
  return lines;
}

}  // namespace hansa::client
