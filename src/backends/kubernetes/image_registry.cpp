#include "src/backends/kubernetes/image_registry.hpp"

#include "messages/pod_jobs.hpp"
#include "src/backends/kubernetes/open_image.hpp"
#include "src/backends/kubernetes/template_wishes.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/files/files.hpp"
#include "src/files/images/file_tree.hpp"
#include "src/files/images/reference.hpp"
#include "src/files/images/tool.hpp"
#include "src/node/run/run_files.hpp"

namespace hansa::kubernetes {

static Status run_push(std::vector<std::string> words, const std::atomic<bool>& stop) {
  const auto until = std::chrono::steady_clock::now() + std::chrono::hours(2);
  images::ToolRun push{.words = std::move(words), .watch = [&](pid_t) -> Status {
                         if (stop || std::chrono::steady_clock::now() > until)
                           return overloaded(ReasonCode::image_interrupted);
                         return success();
                       }};
  for (char** variable = ::environ; *variable != nullptr; ++variable) push.environment.emplace_back(*variable);
  const auto ran = images::run_tool(push);
  if (!ran) return ran.error();
  return ran->succeeded ? success() : unreachable("kubernetes.registry does not take the image: " + ran->complaint);
}

static Status push_image(const KubernetesSettings& own, const std::string& layout, const std::string& target,
                         const std::atomic<bool>& stop) {
  const auto image = images::read_layout(layout);
  if (!image) return image.error();
  const auto scheme = own.registry.find("://");
  auto repository = own.registry.substr(scheme == std::string::npos ? 0 : scheme + 3);
  repository += repository.ends_with('/') ? "jobs" : "/jobs";
  std::vector<std::string> words{"skopeo", "--insecure-policy", "copy", "--quiet", "--digestfile", target + "/digest"};
  if (own.registry.starts_with("http://")) words.emplace_back("--dest-tls-verify=false");
  if (!own.registry_auth_file.empty()) words.push_back("--dest-authfile=" + own.registry_auth_file);
  const auto tag = images::digest_of(image->config_text).substr(std::string_view("sha256:").size());
  words.insert(words.end(), {"oci:" + layout, "docker://" + repository + ":" + tag});
  if (auto pushed = run_push(std::move(words), stop); !pushed) return pushed;
  const auto digest = read_file_at(open_folder(target).get(), "digest").value_or("");
  if (replace_file(target + "/name", repository + "@" + digest, {})) return success();
  return staging::file_error(ReasonCode::path_not_written, target, errno);
}

static Status note_closed_software(const ImageSource& source, const std::string& target) {
  const auto folder = closed_software_in(source);
  if (source.stop) return overloaded(ReasonCode::image_interrupted);
  if (!folder || replace_file(target + "/closed", std::to_string(folder->owner) + folder->path, {})) return success();
  return staging::file_error(ReasonCode::path_not_written, target, errno);
}

// If open_image() can't rewrite the image, the original is pushed. But if the pods' user needs the rewrite and only
// disk space is missing, the error is returned, so that the cache makes room.
Status prepare_image_for_pods(const OwnSettings& settings, const std::string& layout, const std::string& target,
                              const images::UnpackLimits& limits, const std::atomic<bool>& stop) {
  const auto& own = settings.of<KubernetesSettings>();
  const auto image = images::read_layout(layout);  // also refuses layers that skopeo would fetch from elsewhere
  if (!image) return image.error();
  if (!replace_file(target + "/config.json", image->config_text, {}))
    return staging::file_error(ReasonCode::path_not_written, target, errno);
  const ImageSource source{layout, *image, limits, stop};
  if (own.registry.empty()) return note_closed_software(source, target);
  const auto opened = target + "/opened";
  const auto opening = open_image(source, opened, usual_user_of_pods(own));
  const bool is_open = opening && *opening;
  auto pushed = is_open ? push_image(own, opened, target, stop) : success();
  images::remove_tree(opened);
  if (is_open) return pushed;
  const auto noted = note_closed_software(source, target);
  if (!opening && !check_image_for_user({.folder = target}, usual_user_of_pods(own))) return opening.error();
  return noted ? push_image(own, layout, target, stop) : noted;
}

Status check_image_for_user(const StagedVolume& image, std::uint32_t user) {
  const auto closed = read_file_at(open_folder(image.folder).get(), "closed").value_or("");
  const auto slash = closed.find('/');
  if (user == 0 || slash == closed.npos || closed.substr(0, slash) == std::to_string(user)) return success();
  return refusal({ReasonCode::pod_image_needs_root, {{"path", staging::shown_path(closed.substr(slash))}}});
}

std::string pushed_name_of(const StagedVolume& image) {
  return read_file_at(open_folder(image.folder).get(), "name").value_or("");
}

}  // namespace hansa::kubernetes
