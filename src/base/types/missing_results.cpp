#include "hansa/types/missing_results.hpp"

#include <algorithm>

namespace hansa {
namespace {

constexpr std::size_t named_in_text_max = 10;
constexpr std::string_view separator = "; ";

void restate(Outcome& outcome, Reason own) {
  auto sentence = to_text(own);
  if (!sentence.empty() && !outcome.missing.empty()) sentence += separator;
  outcome.reason.sentence = sentence + to_text(outcome.missing);
  mark_missing(own, outcome.missing);
  outcome.reason.coded = std::move(own);
}

// An entry for a folder that came home only in part counts once for each of its missing files.
std::uint64_t files_named_by(const MissingResult& one) {
  const auto* value = one.why.coded->code == ReasonCode::folder_partly_home ? one.why.coded->find("count") : nullptr;
  const auto* count = value != nullptr ? std::get_if<double>(&value->value) : nullptr;
  return count != nullptr && *count >= 1 && *count < 1e15 ? static_cast<std::uint64_t>(*count) : 1;
}

}  // namespace

std::string to_text(const MissingResults& missing) {
  std::string text;
  std::uint64_t named = 0;
  for (std::size_t i = 0; i < std::min(missing.named.size(), named_in_text_max); ++i) {
    named += files_named_by(missing.named[i]);
    if (i > 0) text += separator;
    text += "'" + missing.named[i].path + "' " + missing.named[i].why.text();
  }
  if (missing.count > named) text += "; and " + std::to_string(missing.count - named) + " more";
  return text;
}

void add_missing(Outcome& outcome, const MissingResults& further) {
  if (further.empty()) return;
  outcome.missing.add_all(further);
  restate(outcome, without_missing(outcome.reason));
}

void replace_missing(Outcome& outcome, const MissingResults& missing) {
  outcome.missing = missing;
  restate(outcome, without_missing(outcome.reason));
}

Reason without_missing(const StatedReason& reason) {
  const auto is_mark = [](const Reason& each) { return each.code == ReasonCode::results_missing; };
  auto own = reason.why();
  if (is_mark(own)) return {};
  const auto also = std::ranges::find(own.values, Reason::also, &ReasonValue::name);
  auto* further = also == own.values.end() ? nullptr : std::get_if<std::vector<Reason>>(&also->value);
  if (further) std::erase_if(*further, is_mark);
  if (further && further->empty()) own.values.erase(also);
  return own;
}

void prepend_reason(Outcome& outcome, Reason further) {
  if (further.empty()) return;
  further.add(without_missing(outcome.reason));
  restate(outcome, std::move(further));
}

void append_reason(Outcome& outcome, Reason further) {
  if (further.empty()) return;
  auto own = without_missing(outcome.reason);
  own.add(std::move(further));
  restate(outcome, std::move(own));
}

void mark_missing(Reason& reason, const MissingResults& missing) {
  if (!missing.empty()) reason.add({ReasonCode::results_missing, {{"count", missing.count}}});
}

void mark_conflicts(Reason& reason, std::uint64_t count) {
  if (count == 0) return;
  Reason marked(ReasonCode::results_in_conflict, {{"count", count}});
  marked.add(std::move(reason));
  reason = std::move(marked);
}

bool lacks_results(const Outcome& outcome) {
  const auto stayed_away = [](const MissingResult& one) {
    const auto code = one.why.coded->code;
    // Links that libraries leave in the job's temporary home are no lost results, though hosts up to 0.4.0 report them.
    if (code == ReasonCode::link_leaves_folder && one.path.starts_with("~/")) return false;
    return code != ReasonCode::file_not_made && code != ReasonCode::file_not_in_backup;
  };
  const auto& missing = outcome.missing;
  return outcome.conflicts > 0 || missing.count > missing.named.size() ||
         std::ranges::any_of(missing.named, stayed_away);
}

}  // namespace hansa
