#include "src/api/job_options/mounts/mount_option.hpp"

#include <algorithm>
#include <filesystem>

#include "hansa/types/dataset_choice.hpp"
#include "hansa/types/mount_path.hpp"
#include "hansa/types/utf8.hpp"
#include "messages/mounts.hpp"
#include "src/api/job_needs/job_needs.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/base/os/find_program.hpp"
#include "src/files/files.hpp"

namespace hansa::client {
namespace {

// Splits at unescaped colons. Returns no fields for a text that is too long, is not UTF-8 or has control characters.
std::vector<std::string> fields_of_mount(const std::string& text) {
  constexpr std::size_t bytes_max = 2'048;
  if (text.size() > bytes_max || !is_utf8(text) || std::ranges::any_of(text, [](unsigned char c) { return c < ' '; }))
    return {};
  std::vector<std::string> fields(1);
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == ':') {
      fields.emplace_back();
    } else {
      fields.back() += text.compare(at, 2, "\\:") == 0 ? text[++at] : text[at];
    }
  }
  return std::ranges::count(fields, "") == 0 ? fields : std::vector<std::string>();
}

// Expands ~, $HOME and $PWD itself, because no shell expands the text of a directive.
std::string absolute_for_mount(std::string path, const std::string& folder) {
  const auto first = path.substr(0, path.find('/'));
  const auto home = from_environment("HOME");
  if (is_among(first, " ~ $HOME ${HOME} ") && !home.empty()) path.replace(0, first.size(), home);
  if (is_among(first, " $PWD ${PWD} ")) path.replace(0, first.size(), folder);
  return plain_path(path.starts_with('/') ? path : folder + "/" + path);
}

std::string with_kept_colons(const std::string& path) {
  std::string text;
  for (const char c : path) text.append(c == ':' ? "\\" : "").push_back(c);
  return text;
}

Error unreadable_mount(const std::string& text) {
  return usage_error({ReasonCode::mount_unreadable, {{"text", staging::in_quotes(text)}}});
}

std::string folder_of_mounts() {
  std::error_code error;
  return std::filesystem::current_path(error);
}

bool steps_name_option(const std::string& script, std::string_view option) {
  return script.contains(option) && std::ranges::any_of(split(script, '\n'), [&](const auto& line) {
           return line.find(option) < line.find(" #") && !line.starts_with('#');
         });
}

// All steps of a job share one container, so their mounts at one path are merged, and must have the same source.
Status add_pyxis_mount(const MountForm& mount, std::vector<MountForm>& mounts) {
  const auto same = std::ranges::find(mounts, mount.path, &MountForm::path);
  if (same == mounts.end()) return mounts.push_back(mount), success();
  if (same->has_consent || !same->is_of_pyxis) return success();
  same->writable = same->writable || mount.writable;
  if (same->source == mount.source) return success();
  return usage_error({ReasonCode::mount_path_twice, {{"path", staging::in_quotes(mount.path)}}});
}

}  // namespace

Result<MountForm> parse_mount(const std::string& text, const std::string& folder) {
  auto fields = fields_of_mount(text);
  MountForm mount{.writable = fields.size() > 1 && fields.back() == "rw"};
  if (mount.writable || (fields.size() > 1 && fields.back() == "ro")) fields.pop_back();
  const bool says_dataset = fields.size() > 1 && fields[0] == "dataset" && parse_dataset_choice(fields[1]);
  if (says_dataset) fields.erase(fields.begin());
  if (fields.empty() || fields.size() > 2) return unreadable_mount(text);
  // A second field without a slash is more likely a mistyped "rw" or "ro" than a path.
  if (fields.size() == 2 && fields[1].find('/') == std::string::npos) return unreadable_mount(text);
  if (fields.size() == 2) mount.path = absolute_for_mount(fields[1], folder);
  const auto source = absolute_for_mount(fields[0], folder);
  const bool is_made = mount.writable && mount.path.empty();
  if (says_dataset || (!is_made && parse_dataset_choice(fields[0]) && !path_exists(source))) {
    mount.dataset = fields[0];
    if (mount.writable) return usage_error({ReasonCode::mount_dataset_writable, {{"dataset", mount.dataset}}});
    return mount;
  }
  mount.source = source;
  if (mount.path.empty()) mount.path = source;
  return mount;
}

std::string mount_text(const MountForm& mount) {
  auto text = mount.dataset.empty() ? with_kept_colons(mount.source) : "dataset:" + mount.dataset;
  if (mount.path != mount.source) text += ":" + with_kept_colons(mount.path);
  return mount.writable ? text + ":rw" : text;
}

Result<MountForm> parse_pyxis_mount(const std::string& text, const std::string& folder) {
  auto fields = fields_of_mount(text);
  if (fields.size() == 1 || (fields.size() == 2 && is_among(fields[1], " ro rw ")))
    fields.insert(fields.begin(), std::string(fields[0]));
  if (fields.size() < 2 || fields.size() > 3) return unreadable_mount(text);
  return MountForm{.source = absolute_for_mount(fields[0], folder),
                   .path = absolute_for_mount(fields[1], folder),
                   .writable = fields.size() == 2 || std::ranges::count(split(fields[2], '+'), "ro") == 0,
                   .is_of_pyxis = true};
}

bool is_left_to_host(const MountForm& mount) {
  const auto& path = mount.path;
  return path == "/tmp" || path == "/var/tmp" ||
         (mount.source == path && is_system_path(path) && (is_on_every_machine(path) || path_is_within(path, "/var")));
}

Status add_mount(const std::string& value, SubmitForm& form) {
  auto mount = parse_mount(value, folder_of_mounts());
  if (!mount) return mount.error();
  form.mounts.push_back(std::move(*mount));
  return success();
}

Status add_container_mounts(const std::string& value, SubmitForm& form) {
  form.container_mounts += value + ",";
  return success();
}

Status mount_home(const std::string&, SubmitForm& form) {
  form.mounts_home = true;
  form.passed_through.hides_home = false;
  return success();
}

Status hide_home(const std::string&, SubmitForm& form) {
  form.mounts_home = false;
  form.passed_through.hides_home = true;
  return success();
}

Status add_pyxis_mounts(const Work& work, SubmitForm& form) {
  if (form.image.empty() && std::ranges::all_of(form.variants, &std::string::empty, &VariantForm::image))
    return success();
  const auto typed = form.container_mounts.substr(form.container_mounts_of_script);
  const Surroundings around{.folder = folder_of_mounts(),
                            .start_folder = form.passed_through.chdir.value_or(form.chdir),
                            .home = from_environment("HOME"),
                            .variables = exported(form.export_words, work.environment),
                            .container_mounts = form.container_mounts.substr(0, form.container_mounts_of_script)};
  auto texts = split_at_any(typed, ",");
  const auto typed_count = texts.size();
  std::ranges::move(find_needs(work, around).container_mounts, std::back_inserter(texts));
  if (form.mounts_home || steps_name_option(work.script, "--container-mount-home")) texts.emplace_back("~");
  if (steps_name_option(work.script, "--no-container-mount-home")) form.passed_through.hides_home = true;
  for (std::size_t i = 0; i < texts.size(); ++i) {
    auto mount = parse_pyxis_mount(texts[i], around.folder);
    if (!mount) return usage_error(concerning("--container-mounts", mount.error()));
    if (is_left_to_host(*mount)) continue;
    mount->has_consent = i < typed_count;
    if (mount->has_consent) std::erase_if(form.mounts, [&](const MountForm& old) { return old.path == mount->path; });
    if (auto added = add_pyxis_mount(*mount, form.mounts); !added) return added;
  }
  return success();
}

}  // namespace hansa::client
