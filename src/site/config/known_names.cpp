#include "src/site/config/known_names.hpp"

#include <filesystem>
#include <iomanip>
#include <sstream>

#include "src/base/os/file_start.hpp"
#include "src/base/os/replace_file.hpp"

namespace hansa {
namespace {

std::string known_names_path(const std::string& state_folder) {
  return state_folder + "/known_names";
}

KnownNames read_known_names(const std::string& state_folder) {
  KnownNames names;
  std::istringstream lines(read_file_start(known_names_path(state_folder), 4U << 20U).value_or(""));
  for (std::string kind, name; lines >> kind >> std::quoted(name);)
    (kind == "site" ? names.sites : names.pools).insert(name);
  return names;
}

}  // namespace

std::set<std::string> names_of(const std::vector<Pool>& pools) {
  std::set<std::string> names;
  for (const auto& pool : pools) {
    names.insert(pool.name);
    names.insert(pool.derived_from.begin(), pool.derived_from.end());
  }
  return names;
}

KnownNames known_names_of(const SiteConfig& config) {
  auto names = read_known_names(config.state);
  if (config.backend.traits().pools_from.empty()) names.pools.clear();
  names.sites.insert(config.site.value);
  for (const auto& peer : config.peers) names.sites.insert(peer.address.site.value);
  names.pools.merge(names_of(config.pools));
  return names;
}

bool may_lack_members(const std::string& state_folder) {
  std::error_code error;
  return std::filesystem::exists(state_folder + "/journal.db", error) &&
         !std::filesystem::exists(known_names_path(state_folder), error);
}

void save_known_names(const KnownNames& names, const std::string& state_folder) {
  if (names == read_known_names(state_folder)) return;
  std::ostringstream text;
  for (const auto& site : names.sites) text << "site " << std::quoted(site) << '\n';
  for (const auto& pool : names.pools) text << "pool " << std::quoted(pool) << '\n';
  replace_file(known_names_path(state_folder), text.str(), {.draft = Draft::unique, .mode = 0644});
}

}  // namespace hansa
