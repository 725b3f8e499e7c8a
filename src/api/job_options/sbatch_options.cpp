#include "src/api/job_options/sbatch_options.hpp"

#include <algorithm>
#include <charconv>
#include <string_view>
#include <utility>

#include "hansa/types/translation.hpp"
#include "messages/options.hpp"
#include "src/api/job_options/other_directives.hpp"
#include "src/api/job_options/sbatch_table.hpp"
#include "src/api/job_options/sbatch_values.hpp"

namespace hansa::client {
namespace {

// One option with its value, taken off the front of the words.
struct Taken {
  const SbatchOption* option = nullptr;
  const Option* own = nullptr;  // one that only hansa submit has
  std::string name;
  std::string value;
  bool has_value = false;
};

const Option* find_own(const std::string& name) {
  const auto options = submit_options();
  const auto found = std::find_if(options.begin(), options.end(), [&](const auto& o) { return o.name == name; });
  return found == options.end() ? nullptr : &*found;
}

// Options one after the other, as getopt_long() reads them for sbatch.
class OptionReader {
 public:
  explicit OptionReader(std::span<const std::string> words) : words_(words) {}

  std::span<const std::string> rest() const { return words_; }
  std::size_t left() const { return words_.size() + (flags_.empty() ? 0 : 1); }
  // "--" ends the options.
  bool at_option() const {
    if (!flags_.empty() || words_.empty()) return !flags_.empty();
    return words_.front().size() > 1 && words_.front().front() == '-' && words_.front() != "--";
  }

  Result<Taken> take() {
    const auto word = flags_.empty() ? next() : std::exchange(flags_, {});
    if (word.size() < 2 || word.front() != '-' || word == "--")
      return usage_error({ReasonCode::not_an_sbatch_option, {{"text", word}}});
    const bool is_name = word.starts_with("--");
    auto taken = is_name ? read_name(word) : read_letter(word);
    const auto meant = !is_name || taken.option || taken.own ? std::string() : possible_sbatch_options(taken.name);
    if (!meant.empty())
      return usage_error({ReasonCode::option_ambiguous, {{"option", taken.name}, {"meanings", meant}}});
    if (taken.has_value && taken.option && taken.option->value == SbatchValue::none)
      return usage_error({ReasonCode::option_takes_no_value, {{"option", taken.name}}});
    if (taken.has_value || !wants_value(taken)) return taken;
    if (words_.empty()) return usage_error({ReasonCode::option_needs_value, {{"option", taken.name}}});
    taken.value = next();
    return taken;
  }

 private:
  std::string next() {
    auto word = words_.front();
    words_ = words_.subspan(1);
    return word;
  }

  static Taken read_name(const std::string& word) {
    Taken taken;
    const auto equals = word.find('=');
    taken.name = word.substr(2, equals == std::string::npos ? equals : equals - 2);
    taken.has_value = equals != std::string::npos;
    if (taken.has_value) taken.value = word.substr(equals + 1);
    taken.own = find_own(taken.name);
    taken.option = find_sbatch_option(taken.name);
    if (taken.own && taken.option && taken.option->name != taken.name) taken.option = nullptr;  // a mere beginning
    if (taken.option) {
      taken.name = taken.option->name;
      taken.own = nullptr;
    }
    return taken;
  }

  // Of "-HN2", only -H: the rest is read next.
  Taken read_letter(const std::string& word) {
    Taken taken{.option = find_sbatch_option(word[1]), .own = nullptr, .name = word.substr(1, 1), .value = {}};
    if (taken.option) taken.name = taken.option->name;
    if (word.size() == 2) return taken;
    if (taken.option && taken.option->value == SbatchValue::none) {
      flags_ = "-" + word.substr(2);
    } else {
      taken.has_value = true;
      // To sbatch the "=" of "-J=x" is part of the value. It stays where sbatch would accept that.
      const bool is_free_text = word[1] == 'J' || word[1] == 'o' || word[1] == 'e';
      taken.value = word.substr(word[2] == '=' && !is_free_text ? 3 : 2);
    }
    return taken;
  }

  // An option that is not known takes what follows, if that is no option itself.
  bool wants_value(const Taken& taken) const {
    if (taken.option) return taken.option->value == SbatchValue::needed;
    if (taken.own) return !taken.own->value.empty() && !taken.own->joins_value();
    return !words_.empty() && !words_.front().starts_with('-');
  }

  std::span<const std::string> words_;
  std::string flags_;  // joined to the last one
};

Status apply_known(const SbatchOption& option, const std::string& value, SubmitForm& form) {
  const std::string name(option.name);
  switch (option.fate) {
    case SbatchFate::honoured:
      if (auto applied = option.apply(value, form); !applied)
        return usage_error(concerning("--" + name, applied.error()));
      if (name.starts_with("gpus") || name == "dependency") form.as_typed[name] = value;
      break;
    case SbatchFate::slurm_only:
      give_to_slurm(name, value, form);
      break;
    case SbatchFate::unsupported:
      leave_out("--" + name, form);
      if (name == "reservation" || name == "wckey") form.as_typed[name] = value;  // squeue and scancel select by them
      break;
    case SbatchFate::ignored:
      break;
  }
  return success();
}

Status apply_directive(const Taken& taken, SubmitForm& form) {
  if (taken.option) return apply_known(*taken.option, taken.value, form);
  if (taken.own) return usage_error({ReasonCode::option_only_of_hansa, {{"option", taken.name}}});
  leave_out("--" + taken.name, form);
  return success();
}

// As sbatch reads a variable for an option without a value: "", "yes" and numbers other than 0 set it.
bool sets_flag(std::string_view value) {
  int number = 0;
  const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), number);
  const bool is_number = error == std::errc{} && end == value.data() + value.size();
  return value.empty() || value == "yes" || value == "YES" || (is_number && number != 0);
}

std::string joined(std::string_view sentence, const std::vector<std::string>& names) {
  std::string text;
  for (const auto& name : names) text += (text.empty() ? "" : ", ") + name;
  return text.empty() ? text : tr(sentence, text);
}

}  // namespace

// sbatch reads all lines as one: a value may stand in the line after its option.
Status apply_sbatch_lines(const std::vector<DirectiveLine>& lines, const std::string& script, SubmitForm& form) {
  std::vector<std::string> words;
  std::vector<std::size_t> numbers;
  for (const auto& line : lines) {
    words.insert(words.end(), line.words.begin(), line.words.end());
    numbers.resize(words.size(), line.number);
  }
  if (!words.empty() && words.back() == "--") words.pop_back();
  OptionReader reader(words);
  while (reader.left() > 0) {
    const auto line = numbers[words.size() - reader.left()];
    const auto taken = reader.take();
    if (!taken) return at_line(script, line, taken.error());
    if (auto applied = apply_directive(*taken, form); !applied) return at_line(script, line, applied.error());
  }
  return success();
}

Status apply_other_lines(const Directives& directives, const std::string& script, SubmitForm& form) {
  const auto translated = translate_other_directives(directives);
  for (const auto& option : translated.left_out) leave_out(option, form);
  return apply_sbatch_lines(translated.lines, script, form);
}

Status apply_sbatch_variables(const char* const* environment, SubmitForm& form) {
  for (; *environment; ++environment) {
    const std::string_view entry = *environment;
    if (!entry.starts_with("SBATCH_")) continue;
    const auto name = entry.substr(0, entry.find('='));
    const auto value = name.size() < entry.size() ? entry.substr(name.size() + 1) : std::string_view{};
    for (const auto& option : sbatch_options()) {
      if (option.variable != name) continue;
      if (option.value == SbatchValue::none && !sets_flag(value)) continue;
      const auto applied = apply_known(option, std::string(value), form);
      if (!applied)
        return usage_error({ReasonCode::in_variable, {{"name", name}, {"why", reason_of(applied.error())}}});
    }
  }
  return success();
}

bool sbatch_words_ask_for_help(std::span<const std::string> words) {
  for (OptionReader reader(words); reader.at_option();) {
    if (const auto taken = reader.take(); taken && taken->name == "help") return true;
  }
  return false;
}

Status apply_sbatch_words(std::span<const std::string>& words, SubmitForm& form) {
  OptionReader reader(words);
  while (reader.at_option()) {
    const auto taken = reader.take();
    if (!taken) return taken.error();
    if (!taken->option && !taken->own) return usage_error({ReasonCode::option_unknown, {{"option", taken->name}}});
    const auto applied = taken->option ? apply_known(*taken->option, taken->value, form)
                                       : apply_submit_option(taken->name, taken->value, form);
    if (!applied) return applied;
  }
  words = reader.rest();
  if (!words.empty() && words.front() == "--") words = words.subspan(1);
  return success();
}

std::string describe_limited_options(const SubmitForm& form) {
  std::vector<std::string> names;
  for (const auto& name : form.slurm_only) {
    const auto passed = form.passed_through.words.find(name);
    if (passed == form.passed_through.words.end()) continue;
    names.push_back("--" + name + (passed->second.empty() ? "" : "=" + passed->second));
  }
  auto some = joined(N_("only hosts that run Slurm apply {}"), names);
  if (const auto& folder = form.passed_through.chdir; folder && !form.in_folder)
    some += std::string(some.empty() ? "" : "; ") + tr("only hosts that have the folder apply --chdir={}", *folder);
  if (form.passed_through.qos && !form.manner.parsable)
    some += std::string(some.empty() ? "" : "; ") + tr("only this site's own Slurm applies --qos");
  const auto none = joined(N_("no host applies {}"), form.left_out);
  return some + (some.empty() || none.empty() ? "" : "; ") + none;
}

}  // namespace hansa::client
