// What `hansa top` shows, as lines of cells that fit a terminal. hansa-top draws them.
#pragma once

#include <string>
#include <vector>

#include "src/clients/command/http/daemon.hpp"
#include "src/clients/command/text/table.hpp"

namespace hansa::client {

struct TopView {
  enum class Part { both, jobs, sites } part = Part::both;
  bool only_own = false;
  std::size_t first_row = 0;
  std::size_t width = 80;
  std::size_t height = 24;

  bool operator==(const TopView&) const = default;
};

struct TopScreen {
  std::vector<std::vector<Cell>> lines;
  std::size_t first_row_max = 0;
};

Result<TopScreen> read_top_screen(Daemon& daemon, const TopView& view);
// The last line shows the key bindings, or the age of the data once the daemon has been silent for three seconds.
Cell top_footer(double age_s);

}  // namespace hansa::client
