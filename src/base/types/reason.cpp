#include "hansa/types/reason.hpp"

#include <algorithm>

#include "messages/requests.hpp"
#include "messages/values.hpp"

namespace hansa {

ReasonValue::ReasonValue(std::string_view called, std::string_view text) : name(called), value(std::string(text)) {}
ReasonValue::ReasonValue(std::string_view called, double number) : name(called), value(number) {}
ReasonValue::ReasonValue(std::string_view called, Reason reason)
    : name(called), value(std::vector<Reason>{std::move(reason)}) {}
ReasonValue::ReasonValue(std::string_view called, std::vector<Reason> reasons)
    : name(called), value(std::move(reasons)) {}

ReasonValue::ReasonValue(const ReasonValue& other) = default;
ReasonValue::ReasonValue(ReasonValue&& other) noexcept = default;
ReasonValue& ReasonValue::operator=(const ReasonValue& other) = default;
ReasonValue& ReasonValue::operator=(ReasonValue&& other) noexcept = default;
ReasonValue::~ReasonValue() = default;

bool ReasonValue::operator==(const ReasonValue& other) const {
  return name == other.name && value == other.value;
}

bool Reason::operator==(const Reason& other) const {
  return code == other.code && values == other.values;
}

const ReasonValue* Reason::find(std::string_view name) const {
  const auto found = std::find_if(values.begin(), values.end(), [&](const ReasonValue& v) { return v.name == name; });
  return found == values.end() ? nullptr : &*found;
}

std::string_view Reason::text(std::string_view name) const {
  const auto* found = find(name);
  const auto* text = found ? std::get_if<std::string>(&found->value) : nullptr;
  return text ? std::string_view(*text) : std::string_view();
}

Reason Reason::within(std::string_view name) const {
  const auto* found = find(name);
  const auto* reasons = found ? std::get_if<std::vector<Reason>>(&found->value) : nullptr;
  return reasons && !reasons->empty() ? reasons->front() : Reason();
}

void Reason::add(Reason further) {
  if (further.empty()) return;
  if (empty()) {
    *this = std::move(further);
    return;
  }
  if (!find(also)) values.emplace_back(also, std::vector<Reason>{});
  const auto list = std::find_if(values.begin(), values.end(), [](const ReasonValue& v) { return v.name == also; });
  std::get<std::vector<Reason>>(list->value).push_back(std::move(further));
}

Reason said(std::string_view text) {
  return {ReasonCode::said, {{"text", text}}};
}

Reason quoting(Reason reason, std::string_view name, const Reason& cause) {
  reason.values.emplace_back(name, to_text(cause));
  if (cause.code != ReasonCode::said) reason.values.emplace_back(std::string(name) + "_reason", cause);
  return reason;
}

Reason in_field(std::string_view name, Reason why) {
  std::string path(name);
  if (why.code == ReasonCode::wrong_field) {
    const auto within = why.text("field");
    path += (within.starts_with('[') ? "" : ".") + std::string(within);
    why = why.within("why");
  }
  return {ReasonCode::wrong_field, {{"field", path}, {"why", std::move(why)}}};
}

Error make_error(ErrorKind kind, Reason why) {
  auto text = to_local_text(why);
  return {kind, std::move(text), std::make_shared<const Reason>(std::move(why))};
}

Reason concerning(std::string_view subject, const Error& error) {
  return {ReasonCode::about, {{"subject", subject}, {"why", reason_of(error)}}};
}

Reason reason_of(const Error& error) {
  return error.reason ? *error.reason : said(error.text);
}

const MessageEntry& message_entry(ReasonId code) {
  const auto all = all_messages();
  return *std::partition_point(all.begin(), all.end(), [&](const MessageEntry& entry) { return entry.code < code; });
}

std::string_view to_word(ReasonId code) {
  return message_entry(code).word;
}

std::optional<ReasonId> parse_reason_code(std::string_view word) {
  const auto all = all_messages();
  const auto found = std::find_if(all.begin(), all.end(), [&](const auto& entry) { return entry.word == word; });
  return found == all.end() ? std::nullopt : std::optional(found->code);
}

ReasonId code_of(DeclineReason reason) {
  switch (reason) {
    case DeclineReason::never_fits:
      return ReasonCode::never_fits;
    case DeclineReason::too_busy:
      return ReasonCode::too_busy;
    case DeclineReason::policy:
      return ReasonCode::policy;
    case DeclineReason::draining:
      return ReasonCode::draining;
    case DeclineReason::disk_full:
      return ReasonCode::disk_full;
    case DeclineReason::isolated:
      return ReasonCode::isolated;
    case DeclineReason::overloaded:
      return ReasonCode::overloaded;
    case DeclineReason::no_lease:
      return ReasonCode::no_lease;
    case DeclineReason::labels:
      return ReasonCode::lacks_label;
    case DeclineReason::slow_down:
      return ReasonCode::slow_down;
    case DeclineReason::no_backend:
      return ReasonCode::no_backend;
    case DeclineReason::dataset:
      return ReasonCode::lacks_dataset;
  }
  return ReasonCode::said;
}

ReasonId code_of(ReturnReason reason) {
  switch (reason) {
    case ReturnReason::drained:
      return ReasonCode::drained;
    case ReturnReason::staging_failed:
      return ReasonCode::staging_failed;
    case ReturnReason::start_failed:
      return ReasonCode::start_failed;
    case ReturnReason::lease_out:
      return ReasonCode::lease_out;
    case ReturnReason::claim_lost:
      return ReasonCode::claim_lost;
    case ReturnReason::operator_order:
      return ReasonCode::operator_order;
  }
  return ReasonCode::said;
}

}  // namespace hansa
