// Describes one backend's key in hansad.toml. The configuration code reads, checks and documents the key from this.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "hansa/types/reason.hpp"
#include "hansa/types/time.hpp"
#include "src/backends/shared/own_settings.hpp"

namespace hansa {

struct BackendKey {
  // Where the value lives: a member of the backend's own struct, as in `&SlurmSettings::conf`.
  template <class Value>
  class Field {
   public:
    template <class Own>
    Field(Value Own::*member)  // NOLINT(google-explicit-constructor): tables of keys name the member alone
        : in_([member](OwnSettings& own) -> Value& { return own.of<Own>().*member; }) {}

    Value& in(OwnSettings& own) const { return in_(own); }

   private:
    std::function<Value&(OwnSettings&)> in_;
  };

  struct Switch {
    Field<bool> field;
  };
  struct Number {
    Field<std::uint32_t> field;
    std::uint32_t min, max;
  };
  template <class Unit>
  struct Time {
    Field<Duration> field;
    typename Unit::rep min, max;
  };
  using Seconds = Time<std::chrono::seconds>;
  using Milliseconds = Time<std::chrono::milliseconds>;
  using PathChange = std::function<std::string(const std::string&)>;
  template <class Value>
  struct Words {
    Field<Value> field;
    Reason allowed;  // completes the error message "must be …"
    bool (*is_allowed)(std::string_view);
    // Applies a change to each path in the text, so that paths can be relative to hansad.toml. Null: it has no paths.
    std::string (*with_paths)(std::string_view, const PathChange&) = nullptr;
  };
  using Text = Words<std::string>;
  using List = Words<std::vector<std::string>>;

  const char* table;  // the TOML table: the backend's name, or "backend"
  const char* key;
  const char* meaning;
  std::variant<Switch, Number, Seconds, Milliseconds, Text, List> value;
};

}  // namespace hansa
