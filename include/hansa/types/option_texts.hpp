// A job's options as texts, the form in which all releases send and store them. Only codecs use this.
//
// Reading never fails, and writing gives the same bytes back, also for unknown names and malformed values.
#pragma once

#include <string_view>

#include "hansa/types/job_home.hpp"
#include "hansa/types/passed_options.hpp"

namespace hansa {

using OptionTexts = std::map<std::string, std::string>;

OptionTexts option_texts(const PassedOptions& options);
PassedOptions passed_options_in(OptionTexts texts);

// The options as text, one on each line: "ntasks=4".
std::string option_lines(const HomeOptions& options);
HomeOptions home_options_in(std::string_view lines);

// These convert a single option to and from its text. An option that is not set has no text.
std::optional<std::string> option_text(const std::optional<std::string>& value);
std::optional<std::string> option_text(const std::optional<std::uint32_t>& value);
std::optional<std::string> option_text(const std::optional<WarningSignal>& value);  // "10@60", "B:10@60"
std::optional<std::string> option_text(bool is_set, const char* text = "");
void read_option_text(std::string_view text, std::optional<std::string>& into);
void read_option_text(std::string_view text, std::optional<std::uint32_t>& into);
void read_option_text(std::string_view text, std::optional<WarningSignal>& into);
void read_option_text(std::string_view text, bool& into);

}  // namespace hansa
