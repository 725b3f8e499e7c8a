// The states of sites and jobs in the reader's language.
#pragma once

#include <string>
#include <string_view>

#include "hansa/types/translation.hpp"

namespace hansa::client {

// The prefix keeps these apart from other texts: a site that has "failed" needs another Chinese word than a check.
inline constexpr std::string_view state_words[] = {
    N_("state: alive"),   N_("state: suspect"),       N_("state: failed"),    N_("state: left"),
    N_("state: PENDING"), N_("state: CONFIGURING"),   N_("state: RUNNING"),   N_("state: COMPLETING"),
    N_("state: UNKNOWN"), N_("state: COMPLETED"),     N_("state: FAILED"),    N_("state: CANCELLED"),
    N_("state: TIMEOUT"), N_("state: OUT_OF_MEMORY"), N_("state: NODE_FAIL"), N_("state: PREEMPTED"),
};

// A state that a later release has added stays as it is.
inline std::string state_in_words(const std::string& state) {
  const auto key = "state: " + state;
  const auto text = tr(key);
  return text == key ? state : text;
}

}  // namespace hansa::client
