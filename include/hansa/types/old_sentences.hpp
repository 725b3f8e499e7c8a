// The border to releases 0.1.0 and 0.2.0, whose journals, messages and wrappers say reasons in English sentences alone.
//
// What comes in without a code gets one here, once, as it is decoded. Nothing behind the border reads a sentence. The
// tables hold what those releases wrote, so they never change, whatever becomes of today's sentences.
#pragma once

#include <span>
#include <string_view>

#include "hansa/types/stated_reason.hpp"

namespace hansa {

struct OldSentence {
  ReasonId code;
  std::string_view text;  // with slots, as src/base/messages/README.md describes them
};

std::span<const OldSentence> sentences_of_0_2_0();
// Those that it worded otherwise.
std::span<const OldSentence> sentences_of_0_1_0();

// What is no known sentence is `said`.
Reason read_old_sentence(std::string_view sentence);

// For fields that hold an English sentence alone: the message of that area which says it, or else `said`. It serves to
// show the sentence in another language; nothing decides by it.
Reason recognised(std::string_view sentence, MessageArea area);

// Gives it the code of its sentence, unless it has one.
void add_code(StatedReason& reason);

}  // namespace hansa
