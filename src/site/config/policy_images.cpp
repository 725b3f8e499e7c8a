#include "src/site/config/policy_images.hpp"

#include "messages/allowed.hpp"
#include "src/site/config/policy_volumes.hpp"

namespace hansa::policy_keys {
namespace {

// A pattern names repositories only, so it must have no tag and no URL scheme.
bool is_repository_pattern(std::string_view text) {
  return !text.empty() && text.size() <= 255 && !text.ends_with('/') && text.find("//") == std::string_view::npos &&
         text.find(':', text.find('/')) == std::string_view::npos &&
         text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._-/:*") == std::string_view::npos;
}

// The first part must look like a host, because any other first part would name a repository on Docker Hub.
bool is_registry_prefix(std::string_view text) {
  const auto host = text.substr(0, text.find('/'));
  return is_repository_pattern(text) && text.find('*') == std::string_view::npos &&
         (host == "localhost" || host.find_first_of(".:") != std::string_view::npos);
}

bool take_mirrors(const toml::node& node, ImageRules& rules) {
  if (!node.is_table()) return false;
  for (const auto& [registry, value] : *node.as_table()) {
    const auto mirror = value.value_exact<std::string>().value_or("");
    if (!is_registry_prefix(registry.str()) || !is_registry_prefix(mirror)) return false;
    rules.mirrors[std::string(registry.str())] = mirror;
  }
  return true;
}

}  // namespace

Status read_images(const toml::table& table, const std::string& file, ImageRules& rules) {
  return read_keys(
      table, file, "[images]",
      {texts_key("repositories", ReasonCode::allows_repositories, rules.repositories, is_repository_pattern),
       patterns_key("origins", rules.origins), size_key(rules.bytes_max),
       texts_key("registries", ReasonCode::allows_registries, rules.registries, is_registry_prefix),
       Key{"mirrors",
           {ReasonCode::allows_table_example,
            {{"kind", ReasonCode::allows_mirrors}, {"example", R"({ "docker.io" = "mirror.example/hub" })"}}},
           [&](const toml::node& node) { return take_mirrors(node, rules); }}});
}

}  // namespace hansa::policy_keys
