// The command's language: Chinese for a person at a terminal whose locale asks for it, English for programs.
//
// Texts are written in English and looked up in chinese.po when they are shown. texts.py keeps that file complete.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "hansa/types/reason.hpp"

namespace hansa::client {

Language language_of_terminal();
// Of this process; English until it is set.
void set_language(Language language);

// A text as it stands in a source, or a message that was made of one. Any other stays as it is.
std::string translated(std::string_view text);
// Rewrites the sentences in an answer of the daemon from their codes and values.
void translate_reasons(nlohmann::json& answer);

}  // namespace hansa::client
