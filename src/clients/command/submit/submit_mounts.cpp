#include "src/clients/command/submit/submit_mounts.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "hansa/types/mount_path.hpp"
#include "messages/mounts.hpp"
#include "src/api/json/json_mounts.hpp"
#include "src/base/os/find_program.hpp"
#include "src/clients/command/files/sent_jobs.hpp"
#include "src/clients/command/files/volume.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/files/files.hpp"
#include "src/files/inputs/ignore_files.hpp"
#include "src/files/mounts/mount_files.hpp"
#include "src/files/paths.hpp"
#include "src/files/shared_chunks.hpp"

namespace hansa::client {
namespace {

// Of several mounts at one path, the last wins. A data set without a path is not mounted, only required at the host.
void keep_last_at_each_path(SubmitForm& form) {
  std::map<std::string, MountForm> by_path;
  for (auto& mount : std::exchange(form.mounts, {})) {
    if (mount.path.empty()) {
      form.datasets.push_back(mount.dataset + ":require");
    } else {
      by_path[mount.path] = mount;
    }
  }
  for (auto& each : by_path) form.mounts.push_back(std::move(each.second));
}

// Drops Pyxis mounts of paths that this site declares. Every site that declares a path already shows it in images.
void drop_mounts_of_declared_paths(Daemon& daemon, std::vector<MountForm>& mounts) {
  const auto may_be_declared = [](const MountForm& mount) { return mount.is_of_pyxis && mount.path == mount.source; };
  if (std::ranges::none_of(mounts, may_be_declared)) return;
  const auto reply = daemon.ask({.target = "/v1/sites"});
  const auto answer = nlohmann::json::parse(reply ? reply->body : "{}", nullptr, false);
  for (const auto& site : list_of(answer, "sites")) {
    if (!flag_of(site, "self")) continue;
    for (const auto& label : list_of(site, "labels")) {
      std::erase_if(mounts, [&](const MountForm& mount) {
        return may_be_declared(mount) && label.is_string() &&
               path_is_within("path:" + mount.path, label.get<std::string>());
      });
    }
  }
}

// Whether the mount's source lies in the folder, and no .hansaignore leaves it out.
bool goes_with_folder(const Mount& mount, const std::string& folder) {
  if (!path_is_within(mount.source, folder)) return false;
  staging::IgnoreFiles ignored(folder);
  const auto within = mount.source.substr(std::min(mount.source.size(), folder.size() + 1));
  for (auto path = within; !path.empty(); path = staging::parent_of(path)) {
    if (ignored.ignores(path, path != within || !mount.is_file)) return false;
  }
  return true;
}

}  // namespace

// Over TCP the folder is taken to be on another machine than the site, unless the user gives --in-place.
Status SubmitMounts::ask_site() {
  keep_last_at_each_path(form_);
  drop_mounts_of_declared_paths(daemon_, form_.mounts);
  const bool is_far = daemon_.address().socket_path.empty();
  if (form_.mounts.empty() && !(is_far && form_.in_folder)) return success();
  const auto reply = daemon_.ask({.target = "/v1/version"});
  const auto answer = reply ? parse_answer(reply->body) : reply.error();
  if (!answer) return answer.error();
  const auto way = text_of(*answer, "files");
  if (way.empty() && !form_.mounts.empty())
    return refusal(tr("this site's daemon knows no mounts: ask the operator to upgrade"));
  if (way.empty() && form_.is_remote)
    remark(tr("the job starts without this folder, which this site's daemon can't take: send it with --workdir ."));
  const bool sends = way == "sent" || (way == "read" && is_far && (form_.is_remote || !form_.in_folder));
  if (form_.is_remote && !sends) form_.in_folder = false;
  form_.is_remote = sends;
  are_inherited_ = way == "inherited";
  site_ = text_of(*answer, "site");
  const auto told = object_of(*answer, "limits");
  limits_.bytes_max = static_cast<std::uint64_t>(number_of(told, "bundle_bytes_max"));
  limits_.entries_max = static_cast<std::size_t>(number_of(told, "bundle_files_max"));
  return success();
}

// A missing source may be fine: a job that this one waits for may create it, and Pyxis looks for it on the node.
Result<Mount> SubmitMounts::resolve(const MountForm& named) const {
  Mount mount{.source = named.source, .path = named.path, .dataset = named.dataset, .writable = named.writable};
  if (!named.dataset.empty() || are_inherited_) return mount;
  std::error_code error;
  const bool is_made = named.writable && !named.is_of_pyxis;
  if (is_made && !form_.manner.test_only) std::filesystem::create_directories(named.source, error);
  mount.source = std::filesystem::weakly_canonical(named.source, error);
  mount.is_own_path = named.path == named.source;
  struct stat facts {};
  if (::stat(named.source.c_str(), &facts) == 0 && ::access(named.source.c_str(), R_OK) == 0) {
    mount.is_file = !S_ISDIR(facts.st_mode);
    if (!mount.is_file || S_ISREG(facts.st_mode) || named.is_of_pyxis) return mount;
    errno = ENOTDIR;
  } else if (errno == ENOENT && (is_made ? form_.manner.test_only : named.is_of_pyxis || !form_.dependencies.empty())) {
    mount.is_file = !named.writable && std::filesystem::path(mount.source).has_extension();
    return mount;
  }
  return usage_error({ReasonCode::mount_source_unusable,
                      {{"error", staging::errno_text(errno)}, {"path", staging::in_quotes(named.source)}}});
}

// Marks the mounts that travel inside the folder or inside another mount. A read-only mount at its own path in the
// folder travels as a volume all the same, because it may be large.
void SubmitMounts::find_parts(const SubmitFolder& folder) {
  const auto written_before =
      form_.is_remote ? sources_written_by(jobs_waited_for(site_, form_.dependencies)) : std::vector<std::string>();
  for (auto& mount : home_.mounts) {
    const auto takes_it_along = [&](const Mount& other) {
      if (&other == &mount || !other.has_own_files() || (mount.writable && !other.writable)) return false;
      return goes_with_folder(mount, other.source) &&
             !(path_is_within(mount.source, home_.folder) && !path_is_within(other.source, home_.folder));
    };
    const bool is_of_folder =
        home_.folder_travels() && goes_with_folder(mount, home_.folder) && !folder.leaves_to_mount(mount.source);
    mount.is_part = is_of_folder || std::ranges::any_of(home_.mounts, takes_it_along);
    const auto overlaps = [&](const std::string& other) {
      return path_is_within(other, mount.source) || path_is_within(mount.source, other);
    };
    mount.is_copied = mount.has_own_files() && (mount.writable || std::ranges::any_of(written_before, overlaps));
  }
}

void SubmitMounts::note_link(const std::string& link) {
  if (!tie_.empty() || form_.travel == "always") return;
  std::error_code error;
  const std::string target = std::filesystem::canonical(link, error);
  const auto holds_target = [&](const Mount& mount) { return path_is_within(target, mount.source); };
  if (error || is_on_every_machine(target) || path_is_within(target, home_.folder) ||
      std::ranges::any_of(home_.mounts, holds_target))
    return;
  tie_ = tr("uses the link {}, which leaves its mount: mount {} too", staging::in_quotes(link),
            staging::in_quotes(target));
}

Status SubmitMounts::measure(const staging::FileRoot& root) {
  if (!path_exists(root.mount.source) && (form_.manner.test_only || !form_.dependencies.empty())) return success();
  if (auto usable = staging::check_mount_source(root.mount, home_.users_home); !usable) return usable;
  if (root.mount.is_volume()) {
    auto& volume = volumes_.emplace_back(Volume{.mount = root.mount.path});
    return staging::walk_volume(staging::source_for_volume(root), [&](const staging::VolumeEntry& entry, const auto&) {
      if (entry.kind == EntryKind::link) note_link(staging::join_paths(root.folder(), entry.path));
      volume.bytes += entry.bytes;
      return success();
    });
  }
  auto room = limits_;
  room.bytes_max -= std::min(room.bytes_max, copied_bytes_);
  room.entries_max -= std::min(room.entries_max, copied_files_);
  const auto found = staging::find_inputs(root.folder(), {}, staging::options_for_copy(root, room));
  if (!found) return found.error();
  for (const auto& entry : found->entries) copied_bytes_ += entry.size_bytes;
  copied_files_ += found->entries.size();
  for (const auto& one : found->left_out) {
    const auto path = staging::join_paths(root.folder(), one.path);
    if (std::error_code error;
        tie_.empty() && form_.travel != "always" && std::filesystem::is_symlink(path, error) && path_exists(path))
      tie_ = tr("uses the link {}, which leaves the folder", staging::in_quotes(path));
  }
  return success();
}

Status SubmitMounts::settle_root(const staging::FileRoot& root) {
  auto& mount = *std::ranges::find(home_.mounts, root.mount.path, &Mount::path);
  const auto name = staging::in_quotes(mount.source);
  bool has_consent = home_.folder_travels() && goes_with_folder(mount, home_.folder);
  for (std::size_t i = 0; i < home_.mounts.size(); ++i) {
    const auto& same = home_.mounts[i];
    has_consent =
        has_consent || (form_.mounts[i].has_consent && same.source == mount.source && same.writable == mount.writable);
  }
  mount.stays = form_.travel == "never";
  if (mount.stays && !form_.is_remote) return success();
  const auto measured = has_consent ? measure(root) : success();
  if (has_consent && measured) return success();
  mount.stays = true;
  tie_ = has_consent ? tr("mounts {}, which can't travel ({})", name, to_local_text(reason_of(measured.error())))
                     : tr("mounts {}, which leaves only with your consent: run hansa prepare, or name it with --mount "
                          "on the command line",
                          name);
  const bool is_sent_away = std::ranges::count(form_.excluded, site_) > 0 ||
                            (!form_.sites.empty() && std::ranges::count(form_.sites, site_) == 0);
  return form_.is_remote || is_sent_away ? Status(refusal(tr("the job can't leave: it {}", tie_))) : success();
}

Status SubmitMounts::look_at_files(const SubmitFolder& folder) {
  if (form_.mounts.size() > mounts_per_job_max)
    return usage_error({ReasonCode::mounts_too_many, {{"most", mounts_per_job_max}}});
  home_ = {.folder = folder.path(), .folder_stays = folder.stays(), .users_home = from_environment("HOME")};
  for (const auto& named : form_.mounts) {
    auto mount = resolve(named);
    if (!mount) return mount.error();
    home_.mounts.push_back(std::move(*mount));
  }
  if (are_inherited_) return success();
  find_parts(folder);
  home_.is_remote = form_.is_remote && home_.has_users_files();
  for (const auto& entry : folder.files()) copied_bytes_ += entry.size_bytes;
  copied_files_ = folder.files().size();
  for (const auto& root : staging::roots_of(home_)) {
    if (auto settled = root.place.empty() ? success() : settle_root(root); !settled) return settled;
  }
  return success();
}

Status SubmitMounts::pack(Bundle& bundle) {
  if (!home_.is_remote || form_.manner.test_only) return success();
  staging::NullSink nowhere;
  auto packed = staging::pack_copies(home_, limits_, {users_cache_folder()}, nowhere);
  if (!packed) return packed.error();
  staging::append_entries(packed->manifest, bundle.manifest);
  bundle.followed.merge(packed->followed);
  if (bundle.base.empty()) bundle.base = home_.has_folder() ? home_.folder : "/nonexistent/job";
  volumes_.clear();
  for (const auto& root : staging::roots_of(home_)) {
    if (!root.mount.is_volume()) continue;
    const auto sent = send_volume(daemon_, staging::source_for_volume(root));
    if (!sent) return sent.error();
    volumes_.push_back({.hash = sent->hash, .mount = root.mount.path, .bytes = sent->bytes});
  }
  return success();
}

// Also requires a host that shows the job's folder at its original path, since a job may reach a mount by "../data".
void SubmitMounts::add_to(nlohmann::ordered_json& job, std::string& need) const {
  if (home_.is_remote) job["remote"] = true;
  if (home_.mounts.empty()) return;
  job["mounts"] = gateway::mounts_json({.home = home_, .volumes = volumes_});
  if (home_.folder_travels() && !is_system_path(home_.folder))
    job["needs"]["host_labels"].push_back(mounts_folder_label);
  if (tie_.empty()) return;
  job["needs"]["home"] = true;
  need = tie_;
}

}  // namespace hansa::client
