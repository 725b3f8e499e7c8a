// A files probe tests whether large packets pass on the bulk lane, in both directions.
//
// It is a LogGet for no run, with padding, and the answer brings the padding back. A release up to 0.5.0 skips the
// padding and answers that it knows no such run, which tests one direction. It would not answer a new kind of message.
#pragma once

#include "protocol/wire/bulk_messages.hpp"

namespace hansa {

// This fills a packet on any network, also on one with jumbo frames of 9,000 bytes.
inline constexpr std::size_t probe_padding_bytes = 12u << 10;

inline std::string probe_padding() {
  std::string padding(probe_padding_bytes, '.');
  return padding;
}

inline LogGet files_probe() {
  return {.request = 0, .run = {}, .padding = probe_padding()};
}

// Other requests are numbered from 1.
inline bool is_files_probe(const LogGet& get) {
  return get.request == 0 && !get.padding.empty();
}
inline bool answers_files_probe(const LogData& data) {
  return data.request == 0;
}

inline LogData answer_to_files_probe(const LogGet& get) {
  return {.request = 0, .bytes = get.padding.substr(0, probe_padding_bytes), .error = {}};
}

}  // namespace hansa
