#include "src/clients/command/files/fetch_report.hpp"

#include <algorithm>

#include "hansa/types/translation.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/clients/command/text/table.hpp"
#include "src/clients/command/text/text_width.hpp"
#include "src/files/files.hpp"

namespace hansa::client {
namespace {

const char* kind_of(const ManifestEntry& entry) {
  return entry.kind == EntryKind::folder ? "folder" : entry.kind == EntryKind::link ? "link" : "file";
}

void append(const std::string& task, const std::vector<std::string>& sentences, std::vector<std::string>& to) {
  for (const auto& sentence : sentences) to.push_back(task.empty() ? sentence : task + ": " + sentence);
}

}  // namespace

std::string count_of(std::size_t count, const char* what) {
  return tr(count == 1 ? N_("{} {}") : N_("{} {}s"), std::to_string(count), tr(what));
}

std::string some_paths(const std::vector<std::string>& paths) {
  constexpr std::size_t named_max = 10;
  std::string text;
  for (std::size_t i = 0; i < std::min(paths.size(), named_max); ++i)
    text.append(i > 0 ? ", " : "").append(staging::in_quotes(paths[i]));
  return paths.size() > named_max ? text + tr(" and {} more", std::to_string(paths.size() - named_max)) : text;
}

void say_some(const std::vector<std::string>& sentences, const std::string& before) {
  constexpr std::size_t said_max = 10;
  for (std::size_t i = 0; i < std::min(sentences.size(), said_max); ++i) complain(before + harmless(sentences[i]));
  if (sentences.size() > said_max) complain(tr("{} more", before + std::to_string(sentences.size() - said_max)));
}

void FetchTotal::add(const std::string& task, const ResultFiles& found, const Fetched& fetched) {
  files += fetched.files;
  bytes += fetched.bytes;
  append(task, found.remarks, remarks);
  append(task, fetched.remarks, remarks);
  append(task, fetched.left_out, left_out);
}

std::string FetchTotal::summary(const std::string& folder) const {
  return (tasks > 0 ? count_of(tasks, "task") + ", " : "") + count_of(files, "file") + ", " +
         format_bytes(static_cast<double>(bytes)) + tr(", in {}\n", folder);
}

void FetchTotal::say() const {
  say_some(remarks);
  say_some(left_out, tr("not fetched: "));
}

void LeftTasks::say(const std::string& before) const {
  constexpr std::size_t named_max = 8;
  for (const auto& [reason, tasks] : by_reason_) {
    std::string names;
    for (std::size_t i = 0; i < std::min(tasks.size(), named_max); ++i) names += (i > 0 ? ", " : "") + tasks[i];
    if (tasks.size() > named_max) names += tr(" and {} more", std::to_string(tasks.size() - named_max));
    complain(before + names + ": " + harmless(reason));
  }
  if (within_array_ > 0) complain(tr("{} of the array are still pending", before + count_of(within_array_, "task")));
}

void ResultTable::add(const std::string& job, const std::string& folder, const ResultFiles& files) {
  for (const auto& entry : files.manifest.entries) {
    nlohmann::ordered_json file{{"job", job}, {"path", folder + entry.path}, {"kind", kind_of(entry)}};
    if (entry.kind == EntryKind::file) file["size_bytes"] = entry.size_bytes;
    if (entry.kind == EntryKind::link) file["target"] = entry.target;
    files_.push_back(std::move(file));
  }
}

std::string ResultTable::text(bool header, bool coloured) const {
  Table table;
  if (header) table.header = {N_("SIZE"), N_("KIND"), N_("PATH")};
  for (const auto& file : files_) {
    const auto size = file.contains("size_bytes") ? format_bytes(file["size_bytes"].get<double>()) : std::string("-");
    const auto target = file.contains("target") ? " -> " + file["target"].get<std::string>() : std::string();
    const auto kind = file["kind"].get<std::string>();
    table.rows.push_back({Cell::number(size), Cell(tr(kind)), Cell(file["path"].get<std::string>() + target)});
  }
  return table.text(coloured);
}

std::string ResultTable::json() const {
  const nlohmann::ordered_json all{{"files", files_}};
  return all.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + "\n";
}

}  // namespace hansa::client
