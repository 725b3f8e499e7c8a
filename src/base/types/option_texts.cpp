#include "hansa/types/option_texts.hpp"

#include <algorithm>
#include <charconv>
#include <type_traits>

namespace hansa {

std::optional<std::string> option_text(const std::optional<std::string>& value) {
  return value;
}

std::optional<std::string> option_text(const std::optional<std::uint32_t>& value) {
  return value ? std::optional(std::to_string(*value)) : std::nullopt;
}

std::optional<std::string> option_text(const std::optional<WarningSignal>& value) {
  if (!value) return std::nullopt;
  return std::string(value->to_script ? "B:" : "")
      .append(std::to_string(value->number))
      .append("@")
      .append(std::to_string(value->before_s));
}

std::optional<std::string> option_text(bool is_set, const char* text) {
  return is_set ? std::optional<std::string>(text) : std::nullopt;
}

void read_option_text(std::string_view text, std::optional<std::string>& into) {
  into = text;
}

void read_option_text(std::string_view text, std::optional<std::uint32_t>& into) {
  std::uint32_t number = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
  if (read.ec == std::errc() && read.ptr == text.data() + text.size()) into = number;
}

void read_option_text(std::string_view text, std::optional<WarningSignal>& into) {
  const bool to_script = text.starts_with("B:");
  if (to_script) text.remove_prefix(2);
  const auto at = text.find('@');
  if (at == text.npos) return;
  std::optional<std::uint32_t> number, before_s;
  read_option_text(text.substr(0, at), number);
  read_option_text(text.substr(at + 1), before_s);
  if (number && before_s) into = WarningSignal{*number, *before_s, to_script};
}

void read_option_text(std::string_view, bool& into) {
  into = true;
}

std::uint64_t PassedOptions::count(const std::string& name) const {
  const auto value = text(name);
  std::uint32_t number = 0;
  std::from_chars(value.data() + (value.rfind(':') + 1), value.data() + value.size(), number);
  return number;
}

// A value that its typed field can't reproduce exactly, such as "018" or "many", is also kept as text in `words`.
PassedOptions passed_options_in(OptionTexts texts) {
  PassedOptions options;
  PassedOptions::visit_options(options, [&](const char* name, auto& field, auto... flag_text) {
    const auto found = texts.find(name);
    if (found == texts.end()) return;
    read_option_text(found->second, field);
    if (option_text(field, flag_text...) == found->second) texts.erase(found);
  });
  options.words = std::move(texts);
  return options;
}

OptionTexts option_texts(const PassedOptions& options) {
  auto texts = options.words;
  PassedOptions::visit_options(options, [&](const char* name, const auto& field, auto... flag_text) {
    std::remove_cvref_t<decltype(field)> as_read{};
    if (const auto found = texts.find(name); found != texts.end()) read_option_text(found->second, as_read);
    if (field == as_read) return;
    texts.erase(name);
    if (auto text = option_text(field, flag_text...)) texts.emplace(name, std::move(*text));
  });
  return texts;
}

static std::string usual_option_lines(const HomeOptions& options) {
  std::string lines;
  const auto add = [&](const char* name, const std::string& value) {
    if (!value.empty()) lines.append(name).append("=").append(value).append("\n");
  };
  for (const auto& [name, value] : options.repeated) lines.append(name).append("=").append(value).append("\n");
  add("array", options.array);
  add("service", options.service);
  add("health", options.health_path);
  add("service-start", option_text(options.start_timeout_s).value_or(""));
  if (options.is_sticky) add("service-sticky", "1");
  for (const auto& origin : options.allowed_origins) add("service-origin", origin);
  add("remark-secrets-sent", options.secrets_sent);
  add("remark-secret-named", options.secret_named);
  for (const auto& remark : options.remarks) add("remark", remark);
  add("remark-need", options.need);
  add("remark-obstacle", options.obstacle);
  if (options.needs_met) add("remark-needs-met", "1");
  return lines;
}

static void read_option_line(std::string_view line, HomeOptions& options) {
  const auto equals = line.find('=');
  if (equals == line.npos) return;
  const auto name = line.substr(0, equals), value = line.substr(equals + 1);
  if (name == "array") options.array = value;
  if (name == "service") options.service = value;
  if (name == "health") options.health_path = value;
  if (name == "service-start") read_option_text(value, options.start_timeout_s);
  if (name == "service-sticky") options.is_sticky = true;
  if (name == "service-origin") options.allowed_origins.emplace_back(value);
  if (name == "remark-secrets-sent") options.secrets_sent = value;
  if (name == "remark-secret-named") options.secret_named = value;
  if (name == "remark") options.remarks.emplace_back(value);
  if (name == "remark-need") options.need = value;
  if (name == "remark-obstacle") options.obstacle = value;
  if (name == "remark-needs-met") options.needs_met = value == "1";
  if (name != "array" && !name.starts_with("service") && name != "health" && !name.starts_with("remark"))
    options.repeated.push_back({std::string(name), std::string(value)});
}

HomeOptions home_options_in(std::string_view lines) {
  HomeOptions options;
  for (std::size_t at = 0, end = 0; at < lines.size(); at = end + 1) {
    end = std::min(lines.find('\n', at), lines.size());
    read_option_line(lines.substr(at, end - at), options);
  }
  if (usual_option_lines(options) != lines) options.as_read = lines;
  return options;
}

std::string option_lines(const HomeOptions& options) {
  const bool is_as_read = !options.as_read.empty() && home_options_in(options.as_read) == options;
  return is_as_read ? options.as_read : usual_option_lines(options);
}

}  // namespace hansa
