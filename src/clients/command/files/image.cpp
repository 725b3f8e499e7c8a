#include "src/clients/command/files/image.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <cstdlib>

#include "hansa/types/architecture.hpp"
#include "hansa/types/mount_path.hpp"
#include "hansa/types/site_abilities.hpp"
#include "hansa/types/translation.hpp"
#include "messages/images.hpp"
#include "src/api/job_options/image_option.hpp"
#include "src/api/json/json_image.hpp"
#include "src/base/os/find_program.hpp"
#include "src/clients/command/files/volume.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/files/files.hpp"
#include "src/files/images/fetch.hpp"

namespace hansa::client {
namespace {

// A path with a colon is rejected, because skopeo can't name such a folder.
bool make_private_folder(const std::string& path) {
  struct stat folder {};
  return !path.contains(':') && staging::make_folder(path) && ::lstat(path.c_str(), &folder) == 0 &&
         S_ISDIR(folder.st_mode) && folder.st_uid == ::geteuid() && ::chmod(path.c_str(), 0700) == 0;
}

Result<std::string> image_cache_folder() {
  for (const auto& [variable, below] : {std::pair("XDG_CACHE_HOME", ""), std::pair("HOME", "/.cache")}) {
    const auto base = from_environment(variable);
    if (auto path = base + below + "/hansa/images"; base.starts_with('/') && make_private_folder(path)) return path;
  }
  if (auto path = "/var/tmp/hansa-images-" + std::to_string(::geteuid()); make_private_folder(path)) return path;
  return refusal(tr("there is no folder to fetch the image into: set XDG_CACHE_HOME to one that you can write"));
}

// skopeo fails if it can't enter the folder where it looks for logins, as after su, or if root made /run/containers.
std::vector<std::string> environment_for_skopeo(const std::string& cache) {
  const auto runtime = from_environment("XDG_RUNTIME_DIR");
  const bool is_closed = ::access(runtime.empty() ? "/run/containers" : runtime.c_str(), X_OK) != 0;
  std::vector<std::string> variables;
  if (is_closed) variables.push_back("XDG_RUNTIME_DIR=" + cache);
  for (auto* const* each = environ; *each != nullptr; ++each) {
    if (!is_closed || !std::string_view(*each).starts_with("XDG_RUNTIME_DIR=")) variables.emplace_back(*each);
  }
  return variables;
}

std::set<std::string> architectures_of_sites(const nlohmann::json& sites) {
  std::set<std::string> architectures;
  for (const auto& site : list_of(sites, "sites")) {
    for (const auto& pool : list_of(site, "pools"))
      architectures.emplace(architecture_of(Pool{.architecture = text_of(pool, "architecture")}));
  }
  if (architectures.empty()) architectures.emplace(usual_architecture);
  return architectures;
}

struct DownloadReport {
  static constexpr std::chrono::seconds period{5};
  std::string image;
  std::chrono::steady_clock::time_point told = std::chrono::steady_clock::now();

  Status operator()(std::uint64_t bytes, std::uint64_t of) {
    const auto now = std::chrono::steady_clock::now();
    if (of == 0 || now < told + period || ::isatty(2) == 0) return success();
    told = now;
    complain(tr("fetching {}: {} of {}", image, format_bytes(static_cast<double>(bytes)),
                format_bytes(static_cast<double>(of))));
    return success();
  }
};

Result<images::FetchOptions> fetch_options(Daemon& daemon, const images::Reference& image) {
  const auto sites = read_json(daemon, "/v1/sites");
  const auto cache = sites ? image_cache_folder() : sites.error();
  if (!cache) return cache.error();
  images::FetchOptions options{.cache = *cache,
                               .kept_layer_bytes = 20ull << 30,
                               .environment = environment_for_skopeo(*cache),
                               .architectures = architectures_of_sites(*sites),
                               .progress = DownloadReport{image.name()}};
  if (const int wanted = std::atoi(from_environment("HANSA_REGISTRY_TIMEOUT").c_str()); wanted > 0)
    options.patience = std::chrono::seconds(std::min(wanted, 86'400));
  return options;
}

// A job that submits another job has neither skopeo nor a registry login, so it reuses the volumes of its own image.
// The result is empty outside a job, and for any other image.
std::vector<Volume> image_of_this_job(Daemon& daemon, const images::Reference& image) {
  if (from_environment("HANSA_IMAGE").empty()) return {};
  const auto job = read_json(daemon, "/v1/jobs/" + escape(from_environment("SLURM_JOB_ID")));
  if (!job) return {};
  std::vector<Volume> volumes;
  std::set<ContentHash> seen;
  for (const auto& each : list_of(object_of(*job, "request"), "volumes")) {
    const auto hash = parse_hash(text_of(each, "hash"));
    if (!hash || !image.means(text_of(each, "name")) || !seen.insert(*hash).second) continue;
    volumes.push_back({.kind = VolumeKind::image,
                       .hash = *hash,
                       .name = text_of(each, "name"),
                       .architecture = text_of(each, "architecture")});
  }
  return volumes;
}

bool is_older_than_images(Daemon& daemon) {
  const auto told = read_json(daemon, "/v1/version");
  return told && (text_of(*told, "version") == "0.1.0" || text_of(*told, "version") == "0.2.0");
}

Result<std::vector<Volume>> saved_image(Daemon& daemon, const std::string& name) {
  const auto saved = read_json(daemon, "/v1/images");
  if (!saved) return saved.error();
  for (const auto& image : list_of(*saved, "images")) {
    std::vector<Volume> volumes;
    if (text_of(image, "name") == name && gateway::read_volumes(list_of(image, "volumes"), volumes).empty())
      return volumes;
  }
  return not_found({ReasonCode::image_not_saved, {{"image", staging::shown_path(name, 80)}}});
}

Result<std::vector<Volume>> send_image(Daemon& daemon, const std::string& reference, bool for_quote) {
  if (reference.starts_with(images::saved_prefix))
    return saved_image(daemon, reference.substr(images::saved_prefix.size()));
  auto image = images::parse_reference(reference);
  if (!image) return image.error();
  if (is_older_than_images(daemon))
    return refusal(tr("this site's daemon is too old for images: ask the operator to upgrade"));
  if (auto own = image_of_this_job(daemon, *image); !own.empty()) return own;
  if (image->path.starts_with("~/")) image->path.replace(0, 1, from_environment("HOME"));  // no shell expands this ~
  const auto options = fetch_options(daemon, *image);
  if (!options) return options.error();
  if (for_quote) return images::describe_image(*image, *options);
  return images::fetch_image(*image, *options,
                             {.find = [&](const ContentHash& hash) { return find_volume(daemon, hash); },
                              .add =
                                  [&](const std::string& layout) {
                                    return send_volume(daemon, {VolumeKind::image, layout});
                                  }});
}

}  // namespace

Status send_images(Daemon& daemon, nlohmann::ordered_json& job, bool for_quote) {
  const auto image = job.value("image", "");
  const bool is_listed = image.starts_with(images::listed_prefix);  // the daemon fetches a listed image itself
  if (is_listed) job.erase("image");
  auto sent =
      gateway::replace_images(job, [&](const std::string& name) { return send_image(daemon, name, for_quote); });
  if (is_listed) job["image"] = image;
  return sent;
}

static bool some_site_has(Daemon& daemon, const char* label, ReasonId lack, const std::string& site = {},
                          const std::string& pool = {}) {
  nlohmann::ordered_json job;
  job["arguments"].push_back("true");
  job["resources"]["labels"].push_back(label);
  if (!pool.empty()) job["resources"]["pools"].push_back(pool);  // a job without GPUs fits a GPU pool only if named
  const auto quote = daemon.ask({.method = "POST", .target = "/v1/jobs?test_only=1", .json = &job});
  if (!quote) return quote.error().kind != ErrorKind::refused;
  const auto lines = list_of(nlohmann::json::parse(quote->body, nullptr, false), "quotes");
  return std::any_of(lines.begin(), lines.end(), [&](const nlohmann::json& line) {
    return (site.empty() || text_of(line, "site") == site) && text_of(line, "reason_code") != to_word(lack) &&
           text_of(line, "reason_code") != to_word(ReasonCode::label_missing);
  });
}

bool runs_images(Daemon& daemon, const std::string& site, const std::string& pool) {
  return !is_older_than_images(daemon) &&
         some_site_has(daemon, mounts_images_label, ReasonCode::images_not_run, site, pool);
}

void adopt_flags_of_steps(Daemon& daemon, std::string_view script, LaunchOptions& launch) {
  const auto adopt = [&](const char* flag, const char* label, bool& field) {
    const auto is_directive = [&](const std::string& line) {
      return line.starts_with("#SBATCH") && line.contains(flag);
    };
    if (field ? std::ranges::none_of(split(std::string(script), '\n'), is_directive) : !steps_have_flag(script, flag))
      return;
    field = some_site_has(daemon, label, ReasonCode::images_read_only);
    if (!field) remark(tr("no host applies {}", flag));
  };
  adopt("--container-writable", writable_images_label, launch.writes_image);
  adopt("--container-remap-root", root_inside_label, launch.is_root_inside);
  adopt("--container-entrypoint", entrypoint_label, launch.runs_entrypoint);
  launch.keeps_image = !launch.writes_image && (launch.keeps_image || steps_have_flag(script, "--container-readonly"));
}

}  // namespace hansa::client
