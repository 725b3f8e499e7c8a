// Turns the keys that each backend declares in the registry into settings of hansad.toml.
#include <algorithm>

#include "src/site/config/setting.hpp"

namespace hansa {
namespace {

template <class Value>
struct OwnField {
  BackendKey::Field<Value> field;

  Value& operator()(SiteConfig& config) const { return field.in(config.backend.own); }
  Value operator()(const SiteConfig& config) const {
    auto own = config.backend.own;
    return field.in(own);
  }
};

Setting own_setting(const About& about, const BackendKey::Switch& key) {
  return switch_setting(about, OwnField<bool>{key.field});
}

Setting own_setting(const About& about, const BackendKey::Number& key) {
  return number_setting(about, OwnField<std::uint32_t>{key.field}, key.min, key.max);
}

template <class Unit>
Setting own_setting(const About& about, const BackendKey::Time<Unit>& key) {
  return duration_setting(about, OwnField<Duration>{key.field}, Unit(key.min), Unit(key.max));
}

template <class Value>
void change_paths(const BackendKey::Words<Value>& key, SiteConfig& config, const BackendKey::PathChange& change) {
  auto& value = key.field.in(config.backend.own);
  if constexpr (std::is_same_v<Value, std::string>) {
    value = key.with_paths(value, change);
  } else {
    for (auto& each : value) each = key.with_paths(each, change);
  }
}

// Makes paths in the value relative to the configuration's folder, as path_setting() does.
template <class Value>
Setting with_relative_paths(Setting setting, const BackendKey::Words<Value>& key) {
  if (key.with_paths == nullptr) return setting;
  setting.read = [key, read = std::move(setting.read)](const toml::node& node, SiteConfig& config) {
    if (!read(node, config)) return false;
    change_paths(key, config, [&](const std::string& path) { return resolve_path(config.folder, path); });
    return true;
  };
  setting.write = [key, write = std::move(setting.write)](SiteConfig config) {
    change_paths(key, config, [&](const std::string& path) { return shorten_path(config.folder, path); });
    return write(config);
  };
  return setting;
}

Setting own_setting(const About& about, const BackendKey::Text& key) {
  return with_relative_paths(text_setting(about, OwnField<std::string>{key.field}, key.allowed, key.is_allowed), key);
}

Setting own_setting(const About& about, const BackendKey::List& key) {
  return with_relative_paths(
      list_setting(about, OwnField<std::vector<std::string>>{key.field}, key.allowed, key.is_allowed), key);
}

}  // namespace

std::vector<Setting> settings_of_backends() {
  std::vector<Setting> settings;
  for (const auto& kind : backend_kinds()) {
    for (const auto& key : kind.keys) {
      const About about{key.table, key.key, key.meaning};
      settings.push_back(std::visit([&](const auto& value) { return own_setting(about, value); }, key.value));
    }
  }
  // Put the keys of [backend] first, next to that table's common keys, or the sample file would open [backend] twice.
  std::stable_partition(settings.begin(), settings.end(), [](const Setting& each) { return each.table == "backend"; });
  return settings;
}

}  // namespace hansa
