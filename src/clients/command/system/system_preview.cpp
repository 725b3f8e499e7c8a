#include "src/clients/command/system/system_preview.hpp"

#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/text_width.hpp"

namespace hansa::client {
namespace {

using Lines = std::vector<std::string>;

Lines words_in(const nlohmann::json& preview, const char* list) {
  Lines words;
  for (const auto& each : list_of(preview, list)) words.push_back(each.is_string() ? each.get<std::string>() : "");
  return words;
}

// Fills indented lines with the words.
Lines filled(const Lines& words) {
  constexpr std::size_t width = 96;
  Lines lines;
  for (const auto& word : words) {
    if (lines.empty() || lines.back().size() + word.size() >= width) {
      lines.push_back(word);
    } else {
      lines.back() += " " + word;
    }
  }
  return lines;
}

// Small files, such as the settings in /etc, share their lines.
Lines lines_of_paths(const nlohmann::json& trees) {
  constexpr double large_bytes = 1 << 20;
  Lines lines, small;
  for (const auto& tree : trees) {
    const auto bytes = number_of(tree, "bytes");
    if (bytes < large_bytes) small.push_back(text_of(tree, "path"));
    if (bytes >= large_bytes) lines.push_back(text_of(tree, "path") + "  " + format_bytes(bytes));
  }
  for (auto& line : filled(small)) lines.push_back(std::move(line));
  return lines;
}

std::string size_of_all(const nlohmann::json& trees) {
  double bytes = 0;
  for (const auto& tree : trees) bytes += number_of(tree, "bytes");
  return format_bytes(bytes);
}

Lines first_lines(Lines lines) {
  constexpr std::size_t shown_max = 20;
  if (lines.size() <= shown_max) return lines;
  const auto more = tr("and {} more, which --json lists", std::to_string(lines.size() - shown_max));
  lines.resize(shown_max);
  lines.push_back(more);
  return lines;
}

std::string section(const std::string& title, const Lines& lines) {
  std::string text;
  for (const auto& line : lines) text += "  " + harmless(line) + "\n";
  return text.empty() ? "" : title + "\n" + text;
}

}  // namespace

std::string preview_text(const nlohmann::json& preview) {
  const auto system = list_of(preview, "system"), folders = list_of(preview, "module_folders");
  Lines staying;
  for (const auto& each : list_of(preview, "staying_modules"))
    staying.push_back(tr("{}: {}", text_of(each, "name"), text_of(each, "why")));
  const auto sites = words_in(preview, "sites");
  return section(tr("The system of {} ({}) would leave, {}:", harmless(text_of(preview, "node")),
                    text_of(preview, "architecture"), size_of_all(system)),
                 lines_of_paths(system)) +
         section(tr("These modules would leave when a job loads them:"), filled(words_in(preview, "modules"))) +
         section(tr("Their folders, {}:", size_of_all(folders)), lines_of_paths(folders)) +
         section(tr("These modules stay:"), staying) + section(tr("Kept back:"), words_in(preview, "kept")) +
         section(tr("Warning: the policy keeps these paths, but the node has no such file:"),
                 words_in(preview, "kept_in_vain")) +
         section(tr("Left out, because they may hold a password or a key:"), first_lines(words_in(preview, "secret"))) +
         section(tr("Left out, because not everybody may read them:"), first_lines(words_in(preview, "closed"))) +
         section(tr("These sites may have it:"),
                 sites.empty() ? Lines{tr("all sites to which jobs may go")} : filled(sites)) +
         section(tr("Through a centre that may have it, so may all sites in these regions:"),
                 filled(words_in(preview, "regions")));
}

}  // namespace hansa::client
