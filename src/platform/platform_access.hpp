// What the routes of the public platform need of a daemon. The parts outlive the gateway, and are null unless
// platform.enabled is set.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>

#include "hansa/types/time.hpp"

namespace hansa {

class MachineAccess;
class ServiceAccess;
class TemplateAccess;

namespace platform {
class Credentials;
class Directory;
class Passwords;
class Provider;
}  // namespace platform

// What a member is told by mail, so that nobody can take the account over unnoticed.
struct AccountChange {
  enum class What : std::uint8_t { link_opened, password_set, address_changed };
  What what = What::link_opened;
  std::string organisation;
  std::string name;                 // of the member
  std::set<std::string> addresses;  // before and after the change; an empty one is ignored
};

struct PlatformAccess {
  std::string url;  // of the page, without a slash at its end; empty: not known
  bool is_url_configured = false;

  platform::Credentials* credentials = nullptr;
  platform::Provider* provider = nullptr;  // null: people sign in without an identity provider
  platform::Directory* directory = nullptr;
  platform::Passwords* passwords = nullptr;  // null: passwords are switched off
  bool takes_applications = false;
  std::function<void(const std::string& organisation)> approved = [](const std::string&) {};
  std::function<void(const AccountChange&)> account_changed = [](const AccountChange&) {};
  bool isolating_hosts_only = true;
  bool sandboxing_hosts_only = false;
  bool separate_networks_only = false;

  TemplateAccess* templates = nullptr;  // this and the next two are set even without platform.enabled
  MachineAccess* machines = nullptr;
  ServiceAccess* services = nullptr;
  // After a restore from backup, returns the time of that restore until peers have told the site what was revoked since
  // the backup. Meanwhile, older tokens are not trusted. Otherwise returns an unknown time.
  std::function<WallTime()> in_doubt_before = [] { return WallTime{}; };
};

}  // namespace hansa
