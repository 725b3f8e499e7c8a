#include "src/clients/command/submit/submit_folder.hpp"

#include <algorithm>
#include <filesystem>

#include "hansa/types/job_home.hpp"
#include "hansa/types/mount_path.hpp"
#include "hansa/types/old_sentences.hpp"
#include "hansa/types/site_abilities.hpp"
#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "messages/notes.hpp"
#include "src/api/job_needs/job_needs.hpp"
#include "src/api/json/job_remarks.hpp"
#include "src/base/os/find_program.hpp"
#include "src/clients/command/files/fetch_report.hpp"
#include "src/clients/command/submit/travel_option.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/files/files.hpp"
#include "src/files/inputs/submission_folder.hpp"
#include "src/files/paths.hpp"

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

std::optional<MountForm> mount_holding(const std::string& target, const std::vector<MountForm>& mounts) {
  const auto holder = std::find_if(mounts.rbegin(), mounts.rend(), [&](const MountForm& mount) {
    return !mount.source.empty() && path_is_within(target, real_path(mount.source));
  });
  return holder == mounts.rend() ? std::nullopt : std::optional(*holder);
}

}  // namespace

SubmitFolder::SubmitFolder(SubmitForm& form) {
  if (!form.in_folder) return;
  if (const auto copy = from_environment("HANSA_FOLDER_COPY"); !copy.empty() && !form.is_remote) {
    take_parents_folder(copy, form);
    return;
  }
  std::error_code error;
  path_ = std::filesystem::current_path(error);
  if (!is_utf8(path_)) {
    remark(tr("the job starts without this folder, whose name is not UTF-8: rename it"));
    path_.clear();
  }
  if (!path_.empty()) look_at_files(form);
  if (!form.is_remote || !stays()) return;
  remark(gateway::folder_remark({.travels = false}, {.obstacle = std::exchange(why_it_stays_, {})}));
  path_.clear();
}

bool SubmitFolder::leaves_to_mount(const std::string& path) const {
  return std::ranges::any_of(mounted_, [&](const std::string& source) { return path_is_within(path, source); });
}

// For a job that is submitted by a job which runs in a copy of its folder. The new job depends on the submitting job,
// because that job's changes reach the real folder only when it has ended.
void SubmitFolder::take_parents_folder(const std::string& copy, SubmitForm& form) {
  is_of_parent_ = true;
  path_ = from_environment("HANSA_FOLDER");
  if (!from_environment("HANSA_FOLDER_REMOTE").empty())
    remark(
        tr("the job starts without this folder and the writable mounts, which came from another machine: submit it "
           "there, with --dependency"));
  if (path_.empty()) return;
  std::error_code error;
  const auto start = std::filesystem::relative(std::filesystem::current_path(error) / form.chdir, copy, error).string();
  form.chdir = staging::leads_out(start) || start == "." ? "" : start;
  if (!form.manner.wait && (form.dependencies.empty() || !form.dependencies.front().alternative))
    form.dependencies.push_back({.kind = "afterany", .job = from_environment("HANSA_JOB_ID")});
}

void SubmitFolder::look_at_files(SubmitForm& form) {
  why_it_stays_ = staging::why_folder_is_not_sent(path_, from_environment("HOME"));
  if (!why_it_stays_.empty()) return;
  for (const auto& mount : form.mounts) {
    if (!mount.writable && !mount.is_of_folder && mount.path == mount.source && mount.path.starts_with(path_ + "/"))
      mounted_.push_back(mount.path);
  }
  auto options = staging::travel_options(path_, {.bytes_max = UINT64_MAX});
  options.stays = [this, stays = options.stays](const std::string& path, bool is_folder) {
    if (!mounted_.empty() && leaves_to_mount(path_ + "/" + path)) return true;
    if (!stays(path, is_folder)) return false;
    if (staging::holds_secrets(path) || staging::holds_git_password(path_ + "/" + path)) secrets_.push_back(path);
    return true;
  };
  auto found = staging::find_inputs(path_, {}, options);
  if (!found) {
    why_it_stays_ = tr("can't travel ({})", found.error().text);
    return;
  }
  for (const auto& entry : found->entries) bytes_ += entry.size_bytes;
  files_ = std::move(found->entries);
  left_out_.insert(found->ignored.begin(), found->ignored.end());
  for (const auto& one : found->left_out) {
    left_out_.insert(one.path);
    const auto link = path_ + "/" + one.path;
    std::error_code error;
    if (std::filesystem::is_symlink(link, error) && path_exists(link) &&
        std::ranges::count(form.mounts, link, &MountForm::path) == 0)
      links_outside_.push_back(one.path);
  }
  settle_links(form.mounts);
}

// Links that lead out of the folder are not copied to a host. If such a link leads into a mount, it becomes a mount
// itself, which hosts of every release support. If that would make too many mounts, the host recreates the links.
void SubmitFolder::settle_links(std::vector<MountForm>& mounts) {
  constexpr std::size_t links_bytes_max = 120'000;  // Linux takes 128 KiB in one variable
  const bool are_few = mounts.size() + links_outside_.size() <= mounts_per_job_max;
  std::erase_if(links_outside_, [&](const std::string& name) {
    const auto link = path_ + "/" + name, target = real_path(link);
    const auto holder = mount_holding(target, mounts);
    if (!holder) return false;
    if (are_few) {
      mounts.push_back(
          {.source = link, .path = link, .writable = holder->writable, .has_consent = holder->has_consent});
      return true;
    }
    const auto shown = holder->path + target.substr(real_path(holder->source).size()), both = name + shown;
    if (!is_utf8(both) || both.find_first_of("\t\n") != std::string::npos ||
        links_to_mounts_.size() + both.size() > links_bytes_max)
      return false;
    links_to_mounts_ += name + "\t" + shown + "\n";
    return true;
  });
}

void SubmitFolder::add_to(nlohmann::ordered_json& job, const std::string& need) const {
  if (!path_.empty()) job["folder"] = {{"path", path_}, {"bytes", bytes_}, {"stays", stays()}};
  if (!links_to_mounts_.empty()) {
    job["environment"][links_variable] = links_to_mounts_;
    job["needs"]["host_labels"].push_back(makes_links_label);
  }
  if (!withholds_remarks() && path_.empty() && need.empty()) return;
  auto lines = withheld_remarks();
  for (const auto& line : job["remarks"]["lines"]) lines.push_back(line.get<std::string>());
  if (!secrets_.empty()) lines.push_back(secret_remark());
  job["remarks"] = {{"lines", lines}, {"need", shown_as_utf8(need)}, {"obstacle", shown_as_utf8(obstacle())}};
}

// Only the site knows its size limit. So "too large" is always prepared, and shown only if the folder can't travel.
std::string SubmitFolder::obstacle() const {
  if (stays() || bytes_ == 0) return why_it_stays_;
  return tr("is too large to travel ({}); name what it does not need in .hansaignore. The largest: {}",
            format_bytes(static_cast<double>(bytes_)), largest_of(files_));
}

std::string SubmitFolder::secret_remark() const {
  return tr("files with keys never travel to another site, such as {}", some_paths(secrets_));
}

// With --parsable, print only warnings of lost results or time: a program may read standard error with the job's id.
void SubmitFolder::tell(const nlohmann::json& answer, const SubmitForm& form, const std::string& need) const {
  const auto& manner = form.manner;
  if (manner.quiet || manner.json) return;
  for (const auto& note : list_of(answer, "notes"))
    remark(to_local_text(recognised(note.get<std::string>(), notes_messages)));
  const bool tells_secrets = !manner.parsable || flag_of(answer, "may_lack_secret");
  if (const auto text = text_of(answer, "secrets"); !text.empty() && tells_secrets) remark(text);
  const auto folder = object_of(answer, "folder");
  const auto met = text_of(answer, "needs_met");
  const gateway::FolderVerdict verdict{.travels = folder.empty() || flag_of(folder, "travels"),
                                       .in_place = flag_of(folder, "in_place"),
                                       .home_only = flag_of(folder, "home_only") || met == "at_home"};
  const bool has_files = verdict.home_only && (verdict.in_place || verdict.travels);
  if (has_files && (is_asked_to_stay(form) || (manner.parsable && verdict.travels))) return;
  // `need` explains why the job can't run everywhere. Omit it if the user chose the sites, or if every site meets it.
  const bool is_expected = met == "everywhere" || (!form.sites.empty() && (has_files || folder.empty()));
  const auto text = gateway::folder_remark(verdict, {.need = is_expected ? "" : need, .obstacle = obstacle()});
  if (!text.empty() && (!manner.parsable || !verdict.travels || form.sites.empty())) remark(text);
  if (!secrets_.empty() && !has_files && verdict.travels) remark(secret_remark());
}

std::string start_folder_of(const SubmitForm& form, const std::string& folder) {
  const auto start = form.passed_through.chdir.value_or(form.chdir);
  std::error_code error;
  return std::filesystem::path(folder) / (std::filesystem::exists(start, error) ? start : form.chdir);
}

}  // namespace hansa::client
