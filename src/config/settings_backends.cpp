// The keys that backends bring with their entries in the registry.
#include <algorithm>

#include "src/config/setting.hpp"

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

Setting own_setting(const About& about, const BackendKey::Text& key) {
  return text_setting(about, OwnField<std::string>{key.field}, key.allowed, key.is_allowed);
}

Setting own_setting(const About& about, const BackendKey::List& key) {
  return list_setting(about, OwnField<std::vector<std::string>>{key.field}, key.allowed, key.is_allowed);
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
  // The sample writes each table in one piece, and [backend] has begun already.
  std::stable_partition(settings.begin(), settings.end(), [](const Setting& each) { return each.table == "backend"; });
  return settings;
}

}  // namespace hansa
