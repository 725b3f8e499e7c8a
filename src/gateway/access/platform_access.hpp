// What the routes of the public platform need of a daemon. The parts outlive the gateway, and are null unless
// platform.enabled is set.
#pragma once

#include <string>

namespace hansa {

class TemplateAccess;

namespace platform {
class Credentials;
class Directory;
class Provider;
}  // namespace platform

struct PlatformAccess {
  std::string url;  // of the page, without a slash at its end; empty: not known

  platform::Credentials* credentials = nullptr;
  platform::Provider* provider = nullptr;  // null: links of invitation sign in
  platform::Directory* directory = nullptr;
  bool isolating_hosts_only = true;
  bool sandboxing_hosts_only = false;
  bool separate_networks_only = false;

  TemplateAccess* templates = nullptr;  // also without platform.enabled
};

}  // namespace hansa
