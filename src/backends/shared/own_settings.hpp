// OwnSettings: holds each backend's own settings struct by its type, so that other code need not know those types.
#pragma once

#include <algorithm>
#include <any>
#include <map>
#include <typeindex>

namespace hansa {

class OwnSettings {
 public:
  // Returns the struct of this type, which has its defaults until something is set.
  template <class Own>
  Own& of() {
    const auto place = parts_.try_emplace(typeid(Own), Part{Own{}, &have_equal<Own>}).first;
    return std::any_cast<Own&>(place->second.value);
  }
  template <class Own>
  const Own& of() const {
    static const Own defaults{};
    const auto found = parts_.find(typeid(Own));
    return found == parts_.end() ? defaults : std::any_cast<const Own&>(found->second.value);
  }

  bool operator==(const OwnSettings& other) const { return agrees_with(other) && other.agrees_with(*this); }

 private:
  struct Part {
    std::any value;
    bool (*are_equal)(const OwnSettings&, const OwnSettings&);
  };

  template <class Own>
  static bool have_equal(const OwnSettings& one, const OwnSettings& other) {
    return one.of<Own>() == other.of<Own>();
  }
  bool agrees_with(const OwnSettings& other) const {
    return std::all_of(parts_.begin(), parts_.end(),
                       [&](const auto& part) { return part.second.are_equal(*this, other); });
  }

  std::map<std::type_index, Part> parts_;
};

}  // namespace hansa
