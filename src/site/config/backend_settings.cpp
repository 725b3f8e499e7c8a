#include "src/site/config/backend_settings.hpp"

namespace hansa {

BackendSettings backend_settings(const SiteConfig& config, std::uint64_t open_files, BackendHandler* handler) {
  BackendSettings settings;
  settings.open_files = open_files;
  settings.state_folder = config.state;
  settings.site = config.site;
  settings.pools = config.pools;
  for (const auto& dataset : config.datasets) settings.datasets[dataset.name] = dataset.path;
  settings.handler = handler;
  settings.shim_path = config.backend.shim;
  settings.environment_file = config.backend.environment;
  if (config.backend.offer_modules) settings.module_paths = config.backend.module_paths;
  for (const auto& label : config.labels) {
    if (label.starts_with("path:/")) settings.shared_paths.push_back(label.substr(label.find('/')));
    if (label.starts_with("cuda=")) settings.cuda = parse_cuda_version(label.substr(label.find('=') + 1));
  }
  settings.takes_images = config.images.enabled;
  settings.run_as = config.backend.run_as;
  settings.guest_user = config.backend.guest_user;
  settings.grace = config.backend.grace;
  settings.disk = {.free_bytes_min = config.limits.disk_free_bytes_min,
                   .run_files_free_percent = config.limits.run_files_free_percent,
                   .run_bytes_max = config.backend.run_disk_bytes_max,
                   .guest_bytes_max = config.backend.guest_disk_bytes_max,
                   .need = {}};
  settings.hidden = {config.folder, config.keys.identity, config.keys.transport, config.api_token,
                     config.tokens, config.audit,         config.tls_key,        config.socket};
  settings.hidden.push_back(config.platform.oidc.client_secret_file);
  settings.hidden.push_back(config.platform.oidc.device_client_secret_file);
  settings.own = config.backend.own;
  return settings;
}

}  // namespace hansa
