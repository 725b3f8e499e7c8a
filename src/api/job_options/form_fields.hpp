// Generic setters for options that only store their value in a field, as in set_field<&SubmitForm::region>.
#pragma once

#include <tuple>
#include <type_traits>

#include "src/api/job_options/submit_form.hpp"

namespace hansa::client {

template <class Value, class Part>
Status store_value([[maybe_unused]] const std::string& value, Value Part::*field, SubmitForm& form) {
  LaunchOptions& launch = form.passed_through;
  auto& into = std::get<Part&>(std::tie(form, form.manner, form.passed_through, launch)).*field;
  if constexpr (std::is_same_v<Value, bool>) {
    into = true;
  } else if constexpr (std::is_same_v<Value, std::optional<std::uint32_t>>) {
    const auto count = parse_count(value);
    if (!count) return count.error();
    into = *count;
  } else if constexpr (std::is_same_v<Value, std::vector<std::string>>) {
    into = split(value, ',');
  } else {
    into = value;
  }
  return success();
}

template <auto Field>
Status set_field(const std::string& value, SubmitForm& form) {
  return store_value(value, Field, form);
}

}  // namespace hansa::client
