// The command's language: Chinese for a person at a terminal whose locale asks for it, English for programs.
//
// Texts are written in English, marked with tr() or N_() (hansa/types/translation.hpp), and looked up in chinese.po.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "hansa/types/reason.hpp"

namespace hansa::client {

Language language_of_terminal();
// Sets the language of this process, which is English until then.
void set_language(Language language);
bool speaks_chinese();

// Translates text that the daemon sends only in English. Sentences that chinese.po lacks stay as they are.
std::string retold(std::string_view english);

// Rewrites the sentences in an answer of the daemon from their codes and values.
void translate_reasons(nlohmann::json& answer);

}  // namespace hansa::client
