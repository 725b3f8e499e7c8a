#include "protocol/centre/hidden_names.hpp"

namespace hansa {
namespace {

bool is_in_word(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

// The length of the region at `at`, or 0. A region is known by its first part, which it shares with `known`.
std::size_t length_of_region_at(std::string_view text, std::size_t at, const std::string& known) {
  const auto first_part = known.substr(0, known.find('/')) + '/';
  if (known.empty() || (at > 0 && text[at - 1] == '/') || !text.substr(at).starts_with(first_part)) return 0;
  auto end = at;
  while (end < text.size() && (is_in_word(text[end]) || text[end] == '/' || text[end] == '-')) ++end;
  return end - at;
}

}  // namespace

HiddenNames::HiddenNames(const Names& names, std::string region) : names_(names), region_(std::move(region)) {}

// Returns 0 unless the text begins with a name that a word's end follows. A part of the region is no secret.
std::size_t HiddenNames::length_of_name_at(std::string_view text) const {
  constexpr std::size_t name_max = 63;
  for (auto length = std::min(text.size(), name_max); length > 0; --length) {
    const auto word = text.substr(0, length);
    if ((length < text.size() && is_in_word(text[length])) || !names_.contains(word)) continue;
    if (!('/' + region_ + '/').contains('/' + std::string(word) + '/')) return length;
  }
  return 0;
}

std::string HiddenNames::text(std::string_view text) const {
  std::string shown;
  for (std::size_t at = 0; at < text.size();) {
    const bool begins_word = is_in_word(text[at]) && (at == 0 || !is_in_word(text[at - 1]));
    if (const auto region = begins_word ? length_of_region_at(text, at, region_) : 0; region > 0) {
      shown += text.substr(at, region);  // regions are no secret, also if a site is named after one
      at += region;
    } else if (const auto length = begins_word ? length_of_name_at(text.substr(at)) : 0; length > 0) {
      shown += region_.empty() ? "?" : region_;
      at += length;
    } else {
      shown += text[at++];
    }
  }
  return shown;
}

Reason HiddenNames::reason(Reason reason) const {
  for (auto& [name, value] : reason.values) {
    if (auto* words = std::get_if<std::string>(&value)) *words = text(*words);
    if (auto* further = std::get_if<std::vector<Reason>>(&value)) {
      for (auto& each : *further) each = this->reason(std::move(each));
    }
  }
  return reason;
}

StatedReason HiddenNames::stated(const StatedReason& stated) const {
  auto shown = stated;
  shown.coded = reason(*stated.coded);
  if (!stated.has_code() || shown.coded != stated.coded) shown.sentence = text(stated.text());
  return shown;
}

Outcome HiddenNames::outcome(Outcome outcome) const {
  outcome.reason = stated(outcome.reason);
  for (auto& missing : outcome.missing.named) missing.why = stated(missing.why);
  if (auto* checkpoint = outcome.checkpoint.if_set()) checkpoint->problem = stated(checkpoint->problem);
  if (outcome.steps->empty()) return outcome;
  for (auto& step : outcome.steps.edit()) step.nodes = text(step.nodes);
  return outcome;
}

}  // namespace hansa
