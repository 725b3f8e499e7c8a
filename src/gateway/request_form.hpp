// The body of a request, read as a form.
#pragma once

#include "src/api/json_fields.hpp"
#include "src/gateway/http.hpp"

namespace hansa::gateway {

// An empty body is an empty form.
template <class Form, std::size_t Size>
Result<Form> form_in(const HttpRequest& request, const FormField<Form> (&fields)[Size]) {
  const auto value = request.body.empty() ? json::object() : json::parse(request.body, nullptr, false);
  Form form;
  auto complaint = value.is_discarded() ? Complaint(ReasonCode::not_json) : read_form(value, form, fields);
  if (!complaint.empty()) return wrong_body(std::move(complaint));
  return form;
}

}  // namespace hansa::gateway
