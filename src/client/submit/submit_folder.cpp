#include "src/client/submit/submit_folder.hpp"

#include <algorithm>
#include <filesystem>

#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "src/bundle/files.hpp"
#include "src/bundle/paths.hpp"
#include "src/bundle/submission_folder.hpp"
#include "src/client/text/amounts.hpp"
#include "src/client/text/json_read.hpp"
#include "src/client/text/output.hpp"
#include "src/job_description/script_paths.hpp"
#include "src/os/find_program.hpp"

namespace hansa::client {
namespace {

std::string largest_of(std::vector<ManifestEntry> entries) {
  const auto last = entries.begin() + std::min<std::ptrdiff_t>(3, std::ssize(entries));
  std::partial_sort(entries.begin(), last, entries.end(),
                    [](const auto& a, const auto& b) { return a.size_bytes > b.size_bytes; });
  std::string text;
  for (auto entry = entries.begin(); entry != last && entry->size_bytes > 0; ++entry)
    text += (text.empty() ? "" : ", ") + staging::in_quotes(entry->path) + " (" +
            format_bytes(static_cast<double>(entry->size_bytes)) + ")";
  return text;
}

bool is_asked_to_stay() {
  const auto value = from_environment("HANSA_STAY_HOME");
  return !value.empty() && value != "0";
}

}  // namespace

SubmitFolder::SubmitFolder(const Work& work, SubmitForm& form) {
  auto text = work.script + "\n";
  for (const auto& argument : work.arguments) text += argument + " ";
  needs_pmi_ = needs_pmi(text);
  if (!form.in_folder) return;
  tool_ = tool_that_needs_home(text);
  if (const auto copy = from_environment("HANSA_FOLDER_COPY"); !copy.empty()) {
    take_parents_folder(copy, form);
    return;
  }
  std::error_code error;
  path_ = std::filesystem::current_path(error);
  if (!is_utf8(path_)) {
    remark(tr("the job starts without this folder, whose name is not UTF-8: rename it"));
    path_.clear();
  }
  if (path_.empty()) return;
  named_paths_ = paths_named_in(text, from_environment("HOME"));
  if (form.passed_through.contains("chdir")) named_paths_.push_back(form.passed_through["chdir"]);
  look_at_files();
}

// What the submitting job has written is in its copy until it has ended.
void SubmitFolder::take_parents_folder(const std::string& copy, SubmitForm& form) {
  path_ = from_environment("HANSA_FOLDER");
  if (path_.empty()) return;
  std::error_code error;
  const auto start = std::filesystem::relative(std::filesystem::current_path(error) / form.chdir, copy, error).string();
  form.chdir = staging::leads_out(start) || start == "." ? "" : start;
  if (!form.manner.wait && (form.dependencies.empty() || !form.dependencies.front().alternative))
    form.dependencies.push_back({.kind = "afterany", .job = from_environment("HANSA_JOB_ID")});
}

void SubmitFolder::look_at_files() {
  why_it_stays_ = staging::why_folder_stays(path_, from_environment("HOME"));
  if (!why_it_stays_.empty()) return;
  auto options = staging::travel_options(path_, {.bytes_max = UINT64_MAX});
  options.stays = [this, stays = options.stays](const std::string& path, bool is_folder) {
    if (!stays(path, is_folder)) return false;
    if (secret_.empty() && staging::holds_secrets(path)) secret_ = path;
    return true;
  };
  auto found = staging::find_inputs(path_, {}, options);
  if (!found) {
    why_it_stays_ = "can't travel (" + found.error().text + ")";
    return;
  }
  for (const auto& entry : found->entries) bytes_ += entry.size_bytes;
  largest_ = largest_of(std::move(found->entries));
  // A link that leads outside is missing in a copy, whatever the host has.
  const auto link = std::find_if(found->left_out.begin(), found->left_out.end(), [&](const staging::Refused& one) {
    std::error_code error;
    return std::filesystem::is_symlink(path_ + "/" + one.path, error) &&
           std::filesystem::exists(path_ + "/" + one.path, error);
  });
  if (link != found->left_out.end() && tool_.empty())
    tool_ = "the link " + staging::in_quotes(link->path) + ", which leaves the folder";
}

void SubmitFolder::add_to(nlohmann::ordered_json& job) const {
  if (!path_.empty()) job["folder"] = {{"path", path_}, {"bytes", bytes_}, {"stays", !why_it_stays_.empty()}};
  if (!named_paths_.empty()) job["needs"]["paths"] = named_paths_;
  if (!tool_.empty() || is_asked_to_stay()) job["needs"]["home"] = true;
  if (needs_pmi_) job["needs"]["pmi"] = true;
  if (!withholds_remarks()) return;
  auto lines = withheld_remarks();
  if (!secret_.empty()) lines.push_back(secret_remark());
  const auto [need, obstacle] = ties();
  job["remarks"] = {{"lines", lines}, {"need", shown_as_utf8(need)}, {"obstacle", shown_as_utf8(obstacle)}};
}

gateway::HomeTies SubmitFolder::ties() const {
  gateway::HomeTies ties{.need = "", .obstacle = why_it_stays_};
  if (!named_paths_.empty()) ties.need = tr("names {}", staging::in_quotes(named_paths_.front()));
  if (!tool_.empty()) ties.need = tr("uses {}", tool_);
  if (ties.obstacle.empty() && !largest_.empty()) {
    ties.obstacle = "is too large to travel (" + format_bytes(static_cast<double>(bytes_)) +
                    "); name what it does not need in .hansaignore. The largest: " + largest_;
  }
  return ties;
}

std::string SubmitFolder::secret_remark() const {
  return tr("files with keys never travel to another site, such as {}", staging::in_quotes(secret_));
}

// Programs that ask for the number alone may read both streams as one: they are told only what may cost results or
// time.
void SubmitFolder::tell(const nlohmann::json& answer, const SubmitManner& manner) const {
  if (manner.quiet || manner.json) return;
  for (const auto& note : list_of(answer, "notes")) remark(note.get<std::string>());
  if (const auto text = text_of(answer, "secrets"); !text.empty() && !manner.parsable) remark(text);
  const auto folder = object_of(answer, "folder");
  if (folder.empty()) return;
  const gateway::FolderVerdict verdict{.travels = flag_of(folder, "travels"),
                                       .in_place = flag_of(folder, "in_place"),
                                       .home_only = flag_of(folder, "home_only")};
  const bool has_files = verdict.home_only && verdict.in_place;
  if (has_files && (is_asked_to_stay() || (manner.parsable && !ties().need.empty()))) return;
  if (verdict.travels && manner.parsable) return;
  if (const auto text = gateway::folder_remark(verdict, ties()); !text.empty()) return remark(text);
  if (!secret_.empty() && !has_files) remark(secret_remark());
}

}  // namespace hansa::client
