#include "src/scheduling/policy/image_rules.hpp"

#include <algorithm>

#include "hansa/types/utf8.hpp"
#include "src/scheduling/policy/matching.hpp"
#include "src/scheduling/policy/party.hpp"

namespace hansa {
namespace {

// Compares whole path components: "hub.example/team" does not cover "hub.example/team2".
bool covers(const std::string& prefix, const std::string& repository) {
  return (repository + "/").starts_with(prefix + "/");
}

std::string repository_in(const std::string& name) {
  return name.substr(0, name.find_first_of(":@", name.find('/')));
}

bool is_listed(const ImageRules& rules, const std::string& repository) {
  return std::any_of(rules.repositories.begin(), rules.repositories.end(), [&](const std::string& pattern) {
    return covers(pattern, repository) || is_meant(pattern, repository);
  });
}

// An image from a mirror counts as one from the registry that the mirror stands in for.
bool takes_repository(const ImageRules& rules, const std::string& repository) {
  if (rules.repositories.empty() || is_listed(rules, repository)) return true;
  return std::any_of(rules.mirrors.begin(), rules.mirrors.end(), [&](const auto& entry) {
    const auto& [registry, mirror] = entry;
    return covers(mirror, repository) && is_listed(rules, registry + repository.substr(mirror.size()));
  });
}

}  // namespace

std::optional<Reason> against_images(const ImageRules& rules, const std::vector<Volume>& volumes,
                                     const GuestAsk* guest) {
  for (const auto& image : volumes) {
    if (image.kind != VolumeKind::image) continue;
    if (guest != nullptr && !Party(*guest).is_allowed_by(rules.origins))
      return Reason(ReasonCode::image_origin_declined, {{"site", guest->origin.value}});
    if (const auto repository = repository_in(image.name); !takes_repository(rules, repository))
      return Reason(ReasonCode::image_repository_declined, {{"repository", cut_to_bytes(repository, 255)}});
    if (rules.bytes_max && image.bytes > *rules.bytes_max)
      return Reason(ReasonCode::image_too_large, {{"bytes", image.bytes}, {"most_bytes", *rules.bytes_max}});
  }
  return std::nullopt;
}

std::optional<std::string> repository_to_fetch(const ImageRules& rules, const std::string& repository) {
  const auto has_it = [&](const std::string& prefix) { return covers(prefix, repository); };
  if (std::none_of(rules.registries.begin(), rules.registries.end(), has_it)) return std::nullopt;
  auto source = repository;
  for (const auto& [registry, mirror] : rules.mirrors) {  // sorted, so the longest matching prefix wins
    if (has_it(registry)) source = mirror + repository.substr(registry.size());
  }
  return source;
}

}  // namespace hansa
