#include "src/site/staging/results/log_lines.hpp"

#include <algorithm>

#include "hansa/types/missing_results.hpp"
#include "src/files/files.hpp"
#include "src/files/paths.hpp"

namespace hansa::staging {
namespace {

// Replaces control characters, so that a host can't forge log lines through a file name or a reason.
std::string as_log_line(std::string text) {
  std::ranges::replace_if(
      text, [](unsigned char c) { return c < ' '; }, ' ');
  return text.empty() ? text : "hansa: " + text + "\n";
}

}  // namespace

Reason remark_on_home(const SiteName& host, const WriteBack& plan) {
  const auto& entries = plan.results.entries;
  // Use the last file in name order as the example, because dot files sort first and tell the user little.
  const auto shown = std::find_if(entries.rbegin(), entries.rend(),
                                  [](const ManifestEntry& entry) { return entry.path.starts_with(home_entries); });
  if (shown == entries.rend()) return {};
  return {ReasonCode::home_returned,
          {{"site", host.value},
           {"path", in_quotes("~/" + shown->path.substr(home_entries.size()))},
           {"folder", in_quotes(plan.home_folder)}}};
}

std::string log_lines_of(const SiteName& self, const PullOutputs& command, const WriteBack& plan,
                         const MissingResults& lost) {
  // If this run appends to the log, the remarks on earlier runs are already in it.
  auto lines = plan.appends_streams ? std::string() : as_log_line(to_text(command.earlier_remark));
  lines += as_log_line(to_text(command.remark_on_misses));
  lines += as_log_line(to_text(remark_on_home(command.host, plan)));
  auto missing = command.missing;
  missing.add_all(lost);
  if (!missing.empty()) lines += as_log_line("missing: " + to_text(missing));
  // Tell the user that a failed job ran in a copy: at another site, or here because another site could influence it.
  const auto& home = *command.request->home;
  if (command.failed && (command.host != self || home.family_only))
    lines += as_log_line(to_text(Reason{ReasonCode::failed_in_copy, {{"site", command.host.value}}}));
  return lines;
}

}  // namespace hansa::staging
