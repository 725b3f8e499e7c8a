#pragma once

#include "messages/requests.hpp"
#include "src/api/json/json_fields.hpp"
#include "src/gateway/http/http.hpp"

namespace hansa::gateway {

// An empty body counts as "{}". `form` gives the defaults for the fields that the body leaves out.
template <class Form, std::size_t Size>
Result<Form> form_in(const HttpRequest& request, const FormField<Form> (&fields)[Size], Form form = {},
                     std::initializer_list<const char*> required = {}) {
  const auto body = request.body.empty() ? json::object() : json::parse(request.body, nullptr, false);
  auto complaint = body.is_discarded() ? Complaint(ReasonCode::not_json) : read_form(body, form, fields);
  if (!complaint.empty()) return wrong_body(std::move(complaint));
  for (const auto* name : required) {
    const auto given = body.value(name, json());
    if (given.is_null() || given == json("")) return usage_error(in_field(name, ReasonCode::must_be_given));
  }
  return form;
}

}  // namespace hansa::gateway
