// One HTML page with plots of the first repeat of all three modes. It has no script and loads nothing.
#pragma once

#include "src/simulator/replay/figures.hpp"

namespace hansa::replay {

std::string report_html(const Trace& trace, const Replays& replays, const Json& figures, const std::string& method);

}  // namespace hansa::replay
