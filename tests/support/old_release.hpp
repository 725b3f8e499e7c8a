// Reasons as older releases store and send them, and what today's decoder makes of a value.
#pragma once

#include <string>
#include <utility>

#include "protocol/wire/codec.hpp"

namespace hansa::test {

// Encoded, it is the bytes of an older release: the field of the code is left out.
inline StatedReason sentence_alone(std::string sentence) {
  StatedReason reason;
  reason.sentence = std::move(sentence);
  return reason;
}

inline StatedReason reworded(Reason why, std::string sentence) {
  StatedReason reason(std::move(why));
  reason.sentence = std::move(sentence);
  return reason;
}

template <class Record>
Record from_the_journal(const Record& record) {
  return decode<Record>(encode(record)).value();
}

template <class Content>
Content from_the_wire(const Content& content) {
  return std::get<Content>(decode_frame(encode_frame(spoken_versions.newest, {content})).value().messages.at(0));
}

}  // namespace hansa::test
