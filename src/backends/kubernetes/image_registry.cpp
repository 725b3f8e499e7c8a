#include "src/backends/kubernetes/image_registry.hpp"

#include "src/backends/kubernetes/cluster/kubernetes_settings.hpp"
#include "src/backends/shared/run/run_files.hpp"
#include "src/bundle/files.hpp"
#include "src/images/oci.hpp"
#include "src/images/reference.hpp"
#include "src/images/tool.hpp"
#include "src/os/replace_file.hpp"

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

Status prepare_image_for_pods(const OwnSettings& settings, const std::string& layout, const std::string& target,
                              const std::atomic<bool>& stop) {
  const auto& own = settings.of<KubernetesSettings>();
  if (own.registry.empty()) return success();
  const auto image = images::read_layout(layout);  // it refuses layers that skopeo would fetch from elsewhere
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

std::string pushed_name_of(const StagedVolume& image) {
  return read_file_at(open_folder(image.folder).get(), "name").value_or("");
}

}  // namespace hansa::kubernetes
