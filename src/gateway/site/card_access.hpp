// What the gateway needs of the site's accelerators. Any thread.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "hansa/types/card_state.hpp"
#include "hansa/types/result.hpp"

namespace hansa {

struct CardAccess {
  std::function<std::vector<CardState>()> list = [] { return std::vector<CardState>(); };
  // Records the result of `hansa check` for a pool. May wait for the disk.
  std::function<Status(const std::string& pool, bool has_passed)> note_check = [](const std::string&, bool) {
    return success();
  };
};

}  // namespace hansa
