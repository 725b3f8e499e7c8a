#include "src/clients/command/text/language.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <vector>

#include "hansa/types/translation.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

Language spoken = Language::en;

constexpr Translation chinese[] = {
#include "chinese.inc"
};

// Texts that the daemon sends without a reason code. They are listed here so that chinese.po gets them.
// NOLINTBEGIN(bugprone-suspicious-missing-comma): one sentence takes two lines
[[maybe_unused]] constexpr std::string_view daemon_words[] = {
    N_("{} core"),
    N_("{} cores"),
    N_("{} accelerator"),
    N_("{} accelerators"),
    N_("{} accelerator of {}"),
    N_("{} accelerators of {}"),
    N_("{} PFLOPS of {}"),
    N_("{} on each of {} nodes"),
    N_("{}, exclusively"),
    N_("the draft"),
    N_("has files that can't travel: {}"),  // in jobs that release 0.4.0 stored
    N_("does not ask to travel, which the operator requires"),
    N_(", and does not ask to travel, which the operator requires"),
    N_("does not ask to travel, which the operator requires (to ask, add the line #HANSA --travel always)"),
    N_("warning: {} runs an older release, which can't merge: files that the job deletes stay in its folder, and that "
       "can damage a database or a git repository"),
    N_("OK (name, route, key, protocol, certificate, clock; rtt {} ms, clock {})"),
    N_("OK (name, route, key, protocol, certificate, clock, files; rtt {} ms, clock {})"),
    N_("route"),
    N_("key"),
    N_("protocol"),
    N_("certificate"),
    N_("clock"),
    N_("home"),
    N_("not asked"),
    N_("silent"),
    N_("declined"),
    N_("start"),
    N_("run"),
    N_("transfer"),
    N_("preference"),
    N_("distance"),
    N_("tie"),
    N_("reputation"),
    N_("packing"),
    N_("member"),
    N_("expired"),
    N_("left"),
    N_("withdrawn"),
    N_("evicted"),
    N_("name taken"),
    N_("not vouched for"),
    N_("not valid yet"),
    N_("configured"),
    N_("in no federation"),
    N_("task"),
    N_("link"),
    N_("folder"),
    N_("dataset"),
    N_("environment"),
    N_("exit"),
    N_("time_limit"),
    N_("memory"),
    N_("cancelled"),
    N_("lease_over"),
    N_("wrapper_killed"),
    N_("node_failure"),
    N_("preempted"),
    N_("cancelled_at_host"),
    N_("sealed")};
// NOLINTEND(bugprone-suspicious-missing-comma)

// If standard output goes to /dev/null, a terminal on standard error also shows that a person is reading.
bool is_read_by_person() {
  struct stat out {};
  return isatty(STDOUT_FILENO) != 0 ||
         (isatty(STDERR_FILENO) != 0 && fstat(STDOUT_FILENO, &out) == 0 && S_ISCHR(out.st_mode));
}

struct KnownSentence {
  std::string_view pattern;
  std::vector<std::string_view> values;
};

bool read_slots(std::string_view pattern, std::string_view text, std::vector<std::string_view>& values) {
  for (auto slot = pattern.find("{}"); slot != pattern.npos; slot = pattern.find("{}")) {
    if (!text.starts_with(pattern.substr(0, slot))) return false;
    text.remove_prefix(slot);
    pattern.remove_prefix(slot + 2);
    const auto next = pattern.substr(0, pattern.find("{}"));
    const auto end = next == pattern ? text.rfind(next) : text.find(next);
    if (end == text.npos) return false;
    values.push_back(text.substr(0, end));
    text.remove_prefix(end);
  }
  return text == pattern;
}

// Finds the longest matching pattern. It skips single words, which may be names, and loose patterns like "{} of {}".
KnownSentence known_sentence(std::string_view text) {
  KnownSentence best;
  if (text.find(' ') == text.npos) return best;
  for (const auto& each : chinese) {
    KnownSentence one{each.english, {}};
    if (one.pattern.size() > best.pattern.size() && read_slots(one.pattern, text, one.values) &&
        one.pattern.size() > 3 * one.values.size() + 3)
      best = std::move(one);
  }
  return best;
}

std::string retold_within(std::string_view text, int depth) {
  if (depth == 0) return std::string(text);
  const auto part = [&](std::string_view words) { return retold_within(words, depth - 1); };
  const auto is_known = [](std::string_view words) { return !known_sentence(words).pattern.empty(); };
  auto whole = known_sentence(text);
  for (std::size_t at = 1; at + 2 < text.size(); ++at) {
    const auto mark = text.substr(at, 2);
    if (mark != ", " && mark != "; ") continue;
    const auto head = text.substr(0, at);
    if (known_sentence(text.substr(at)).pattern.starts_with(mark)) return part(head) + part(text.substr(at));
    if (whole.pattern.empty() || (is_known(head) && is_known(text.substr(at + 2)) && !whole.pattern.starts_with("{}")))
      return part(head) + std::string(mark) + part(text.substr(at + 2));
  }
  auto& values = whole.values;
  if (whole.pattern.empty() || values.size() > 4) return std::string(text);
  values.resize(4);
  return tr(whole.pattern, part(values[0]), part(values[1]), part(values[2]), part(values[3]));
}

// Returns an empty reason if it, or a reason nested in it, has a code from a later release.
Reason reason_in(const nlohmann::json& object, const std::string& prefix) {
  Reason reason;
  const auto values = object.find(prefix + "values");
  if (values == object.end() || !values->is_object()) return reason;
  reason.code = parse_reason_code(text_of(object, (prefix + "code").c_str())).value_or(ReasonCode::none);
  for (const auto& [name, value] : values->get_ref<const nlohmann::json::object_t&>()) {
    if (value.is_string()) {
      const auto text = value.get<std::string>();
      reason.values.emplace_back(name, name == "resources" || text == "the draft" ? retold(text) : text);
    }
    if (value.is_number()) reason.values.emplace_back(name, value.get<double>());
    if (!value.is_array()) continue;
    std::vector<Reason> further;
    for (const auto& each : value) {
      further.push_back(reason_in(each, ""));
      if (further.back().empty() && text_of(each, "code") != "none") return {};
    }
    reason.values.emplace_back(name, std::move(further));
  }
  return reason;
}

}  // namespace

Language language_of_terminal() {
  for (const auto* name : {"LC_ALL", "LC_MESSAGES", "LANG"}) {
    const auto* value = std::getenv(name);
    if (value == nullptr || *value == '\0') continue;
    const std::string_view locale = value;
    const bool is_utf8 = !locale.contains('.') || locale.ends_with('8');
    return locale.starts_with("zh") && is_utf8 && is_read_by_person() ? Language::zh : Language::en;
  }
  return Language::en;
}

void set_language(Language language) {
  spoken = language;
  use_language(language);
  use_catalogue(language == Language::zh ? std::span<const Translation>(chinese) : std::span<const Translation>());
}

bool speaks_chinese() {
  return spoken == Language::zh;
}

std::string retold(std::string_view english) {
  return retold_within(english, spoken == Language::en ? 0 : 8);
}

void translate_reasons(nlohmann::json& answer) {
  if (spoken == Language::en || !answer.is_structured()) return;
  for (const auto& item : answer.items()) {
    translate_reasons(item.value());
    if (item.key() == "remarks" ||
        (item.value().is_string() && (item.key() == "resources" || item.key() == "secrets"))) {
      for (auto& text : item.value()) {  // iterating over a JSON string yields that string once
        if (text.is_string()) text = retold(text.get<std::string>());
      }
    }
    if (!item.value().is_string()) continue;
    const auto reason = reason_in(answer, item.key() == "text" || item.key() == "detail" ? "" : item.key() + "_");
    if (!reason.empty()) item.value() = to_text(reason, spoken);
  }
}

}  // namespace hansa::client
