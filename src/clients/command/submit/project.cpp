#include "src/clients/command/submit/project.hpp"

#include <algorithm>
#include <filesystem>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/translation.hpp"
#include "hansa/types/url_password.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/json/secret_variables.hpp"
#include "src/base/os/find_program.hpp"
#include "src/clients/command/submit/submit_environment.hpp"
#include "src/clients/command/submit/temporary_paths.hpp"
#include "src/clients/command/submit/travel_option.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/files/chunk.hpp"
#include "src/files/files.hpp"
#include "src/files/images/reference.hpp"
#include "src/files/inputs/ignore_files.hpp"
#include "src/files/inputs/submission_folder.hpp"
#include "src/files/paths.hpp"

namespace hansa::client {
namespace {

constexpr std::pair<const char*, std::string ProjectFile::*> project_variables[] = {
    {"HANSA_PROJECT_IMAGE", &ProjectFile::image}, {"HANSA_PROJECT_SETUP", &ProjectFile::setup}};

// Whether a job calls this command in a copy of its folder. The site then gives the new job only its parent's mounts.
bool is_called_in_copy() {
  return !from_environment("HANSA_FOLDER_COPY").empty();
}

// The image files that need the user's consent. With `as_released`, only those that needed it in release 0.4.0: every
// .sif or .sqsh file, and an archive that hansa.toml names.
std::vector<MountForm> image_files_to_agree_to(const SubmitForm& form, const std::string& of_project,
                                               bool as_released) {
  std::vector<MountForm> files;
  for (const auto& image : form.images_of_files) {
    if (image.empty()) continue;
    auto named = images::parse_reference(image);
    if (!named || !(as_released && image != of_project ? named->is_squash_file() : named->is_archive())) continue;
    if (named->path.starts_with("~/")) named->path.replace(0, 1, from_environment("HOME"));
    files.push_back({.source = real_path(named->path)});
  }
  return files;
}

// Files that release 0.4.0 sent without consent are still sent, with a warning, unless withhold_credentials is set.
void let_go_as_released(Daemon& daemon, const std::vector<MountForm>& asked_for, std::vector<Finding>& files) {
  const auto went_unasked = [&](const Finding& file) {
    return std::ranges::count(asked_for, file.path, &MountForm::source) == 0;
  };
  if (std::ranges::none_of(files, went_unasked)) return;
  const auto reply = daemon.ask({.target = "/v1/version"});
  const auto answer = reply ? parse_answer(reply->body) : reply.error();
  if (!answer || flag_of(object_of(*answer, "withholds"), "credentials")) return;
  for (const auto& file : files) {
    if (went_unasked(file))
      remark(tr("warning: the script sends {}, which lies outside its folder", staging::in_quotes(file.path)));
  }
  std::erase_if(files, went_unasked);
}

// The allowed sites that declare the same paths for these files as this site does, and so have the files already.
std::vector<std::string> sites_that_share(const std::vector<Finding>& files, const nlohmann::json& sites,
                                          const SubmitForm& form) {
  std::vector<std::string> names;
  if (!declares_all(own_site(sites), files)) return names;
  for (const auto& site : list_of(sites, "sites")) {
    const auto name = text_of(site, "site");
    if (is_allowed_site(form, name) && declares_all(site, files)) names.push_back(name);
  }
  return names;
}

// Whether advice may quote this --export. Advice is stored with the job, so it must not show a secret's value.
bool may_be_repeated(const std::string& export_words) {
  constexpr std::size_t bytes_max = 200;
  const auto sets_secret = [](const std::string& word) {
    return word.find('=') != word.npos && gateway::is_secret_variable(word.substr(0, word.find('=')));
  };
  return export_words.size() <= bytes_max && is_utf8(export_words) && !has_url_password(export_words) &&
         std::ranges::none_of(split(export_words, ','), sets_secret);
}

}  // namespace

std::string as_shell_word(const std::string& word) {
  if (!word.empty() && word.find_first_of(" \t\"'`$&|;<>()*?[]{}~#!\\") == word.npos) return word;
  std::string text = "'";
  for (const char c : word) text += c == '\'' ? "'\\''" : std::string(1, c);
  return text + "'";
}

bool is_private_folder(const std::string& folder) {
  return !staging::why_folder_is_not_sent(folder, from_environment("HOME")).empty();
}

Result<Project> Project::of_current_folder() {
  Project project;
  std::error_code error;
  project.current_ = std::filesystem::current_path(error);
  auto found = find_project_file(project.current_);
  if (!found) return found.error();
  project.file_ = std::move(*found);
  if (is_called_in_copy() && project.file_.text.empty()) {
    for (const auto& [name, field] : project_variables) project.file_.*field = from_environment(name);
  }
  return project;
}

void Project::pass_on(nlohmann::ordered_json& job) const {
  for (const auto& [name, field] : project_variables) {
    if (!(file_.*field).empty() || !from_environment(name).empty())
      job["environment"][name] = shown_as_utf8(file_.*field);
  }
}

Status Project::complete(SubmitForm& form) const {
  if (auto settled = settle_travel_wish(form); !settled) return settled;
  if (form.travel.empty()) form.travel = file_.travel;
  if (form.image.empty()) {
    form.image = file_.image;
    form.images_of_files.insert(file_.image);
  }
  if (!is_called_in_copy()) form.mounts.insert(form.mounts.begin(), file_.mounts.begin(), file_.mounts.end());
  return form.passed_through.setup || file_.setup.empty() ? success() : apply_submit_option("setup", file_.setup, form);
}

std::vector<MountForm> Project::check_consent(SubmitForm& form) const {
  const auto image_files = image_files_to_agree_to(form, file_.image, false);
  if (form.mounts.empty() && image_files.empty()) return {};
  auto consent = recorded();
  for (const auto& mount : form.mounts) {
    if (mount.has_consent && mount.dataset.empty()) consent[real_path(mount.source)] |= mount.writable;
  }
  const auto may_leave_site = [&](const MountForm& mount) {
    const auto real = real_path(mount.source);
    return mount.source.empty() || is_called_in_copy() || covers(consent, real, mount.writable) || travels_anyway(real);
  };
  std::vector<MountForm> lacking;
  for (auto mount = form.mounts.begin(); mount != form.mounts.end(); ++mount) {
    const bool is_replaced = std::ranges::count(mount + 1, form.mounts.end(), mount->path, &MountForm::path) > 0;
    mount->has_consent = is_replaced || may_leave_site(*mount);
    const auto real = real_path(mount->source);
    mount->is_of_folder = mount->has_consent && !real.empty() && !covers(consent, real, false);
    if (!mount->has_consent) lacking.push_back(*mount);
  }
  for (const auto& image : image_files) {
    // An image in the folder needs no consent even if .hansaignore lists it, which users do to avoid a second copy.
    const bool is_of_folder = path_is_within(image.source, current_) && !is_private_folder(current_);
    const bool may_leave = staging::holds_secrets(image.source) ? covers(consent, image.source, false)
                                                                : is_of_folder || may_leave_site(image);
    if (path_exists(image.source) && !may_leave) lacking.push_back(image);
  }
  return lacking;
}

Status Project::enforce_consent(Daemon& daemon, const Work& work, SubmitForm& form) const {
  std::vector<Finding> files;
  for (const auto& lacking : check_consent(form)) {
    if (lacking.path.empty()) files.push_back({.path = lacking.source});
  }
  let_go_as_released(daemon, image_files_to_agree_to(form, file_.image, true), files);
  if (files.empty()) return success();
  const bool is_at_site = !daemon.address().socket_path.empty();
  const auto sites = known_sites(daemon);
  const auto own = text_of(own_site(sites), "site");
  const auto sharing = sites_that_share(files, sites, form);
  if (is_at_site && std::ranges::count(sharing, own) < std::ssize(sharing)) {
    form.sites = sharing;
    return success();
  }
  form.travel = "never";
  form.unagreed_path = files.back().path;
  if (is_at_site && is_allowed_site(form, own)) return success();
  return refusal(tr("the job would send {}, to which you have not agreed; to see it all and agree, run: {}",
                    staging::in_quotes(form.unagreed_path), advised_command(work)));
}

std::string Project::own_folder(const Work& work) const {
  const auto of_script = staging::parent_of(real_path(std::filesystem::path(current_) / work.source));
  return is_private_folder(current_) && path_is_within(of_script, current_) ? of_script : current_;
}

Status Project::record_consent(const std::vector<MountForm>& mounts) const {
  Consent agreed;
  for (const auto& mount : mounts) agreed[shown_as_utf8(real_path(mount.source))] |= mount.writable;
  if (auto added = own_record().add(agreed, file_.folder); !added) return added;
  std::erase_if(agreed, [](const auto& each) { return has_keys(each.first); });
  return users_record().add(agreed, file_.folder);
}

bool Project::forget_consent() const {
  own_record().remove();
  return users_record().remove();
}

// XDG_CONFIG_HOME is ignored if it lies inside the project, which could otherwise bring its own record of consent.
std::string Project::record_path() const {
  auto folder = from_environment("XDG_CONFIG_HOME");
  if (!folder.starts_with('/') || path_is_within(real_path(folder), file_.folder))
    folder = from_environment("HOME") + "/.config";
  return folder + "/hansa/consent/" + to_hex(staging::chunk_hash(file_.folder));
}

ConsentRecord Project::users_record() const {
  return ConsentRecord(staging::parent_of(record_path()) + "/all-projects");
}

ConsentRecord Project::standing_record() const {
  return ConsentRecord(staging::parent_of(record_path()) + "/settings-and-second-runs");
}

Consent Project::recorded() const {
  auto consent = own_record().in_force();
  for (const auto& [path, is_written] : users_record().in_force()) consent[path] |= is_written;
  return consent;
}

Consent Project::agreed_elsewhere() const {
  auto consent = users_record().as_given();
  for (const auto& own : own_record().as_given()) consent.erase(own.first);
  return consent;
}

std::set<std::string> Project::settings_with_new_keys() const {
  auto paths = own_record().settings_with_new_keys();
  paths.merge(users_record().settings_with_new_keys());
  return paths;
}

bool Project::travels_anyway(const std::string& path) const {
  return path_is_within(path, current_) && !is_private_folder(current_) &&
         !staging::IgnoreFiles(current_).keeps_back(path);
}

std::string options_to_watch(const SubmitForm& form) {
  const auto& typed = form.only_typed();
  std::string words = form.is_remote ? "--run --here" : "--run";
  if (!typed.array.empty()) words += " --array " + as_shell_word(typed.array);
  if (const auto gpus = typed.gpus ? typed.gpus : typed.gpus_per_node) words += " --gpus " + std::to_string(*gpus);
  if (typed.export_words != "ALL" && may_be_repeated(typed.export_words))
    words += " " + as_shell_word("--export=" + typed.export_words);
  return words;
}

std::string prepare_command(const Work& work, const std::string& option) {
  constexpr std::size_t bytes_max = 400;
  const auto lines = split(work.script, '\n');
  std::string words = work.script.empty() ? "--" : path_exists(work.source) ? as_shell_word(work.source) : "SCRIPT";
  if (lines.size() > 1 && words == "SCRIPT" && work.script == wrapped_command(lines[1]).script)
    words = "--wrap " + as_shell_word(lines[1]);
  for (const auto& argument : work.arguments) words.append(" ").append(as_shell_word(argument));
  return "hansa prepare " + (option.empty() ? "" : option + " ") +
         (words.size() > bytes_max || !is_utf8(words) ? "SCRIPT" : words);
}

std::string advised_command(const Work& work, const std::string& option) {
  if (!is_temporary_script(work.source)) return prepare_command(work, option);
  return "hansa prepare " + (option.empty() ? "" : option + " ") + "SCRIPT  # " +
         tr("a script of your own that uses the same programs and files");
}

}  // namespace hansa::client
