// Reads the reasons of releases 0.1.0 and 0.2.0, whose journals, messages and wrappers have English sentences, no
// codes.
//
// A reason without a code gets one here, once, as it is decoded. No other code parses a sentence. The tables hold what
// those releases wrote, so they never change, even when today's sentences do.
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
// The sentences that release 0.1.0 worded differently from 0.2.0.
std::span<const OldSentence> sentences_of_0_1_0();

// Finds the code of an old sentence. An unknown sentence is returned as said(sentence).
Reason read_old_sentence(std::string_view sentence);

// Finds the message of `area` that has this English sentence, or else returns said(sentence). It is for fields that
// hold only a sentence, so that they can be shown in another language. Base no decision on the result.
Reason recognised(std::string_view sentence, MessageArea area);

// Gives the reason the code of its sentence, unless it has a code already.
void add_code(StatedReason& reason);

}  // namespace hansa
