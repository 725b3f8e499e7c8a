// StatedReason: a reason as journals, messages and wrappers hold it: code and values, and an English sentence beside.
//
// Base decisions on why(). The sentence is for logs, and for releases 0.1.0 and 0.2.0, which read nothing else. So a
// struct encodes `sentence` at the position that those releases expect, and `coded` among its appended fields.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "hansa/types/fields.hpp"
#include "hansa/types/reason.hpp"

namespace hansa {

struct StatedReason {
  StatedReason() = default;
  StatedReason(Reason reason) : sentence(to_text(reason)), coded(std::move(reason)) {}
  StatedReason(ReasonId code, std::vector<ReasonValue> values = {}) : StatedReason(Reason(code, std::move(values))) {}

  // Both are held by pointer to save memory: a site has 100,000 records, and most have no reason.
  Rare<std::string> sentence;
  Rare<Reason> coded;  // empty although there is a sentence if an older release wrote text that has no code

  bool empty() const { return !has_code() && sentence->empty(); }
  bool has_code() const { return !coded->empty(); }
  const std::string& text() const { return *sentence; }
  Reason why() const { return has_code() || sentence->empty() ? *coded : said(*sentence); }

  bool operator==(const StatedReason&) const = default;
};

// Encodes a reason as one string, such as "exit_code(code#3;)" (docs/contributors/protocol/byte-format.md). An older
// release can then skip it as a single field, however deep its reasons nest.
std::string pack_reason(const Reason& reason);
// Never fails. Returns an empty reason for malformed or oversized input, or a code that is not accepted from outside.
Reason unpack_reason(std::string_view packed);

}  // namespace hansa
