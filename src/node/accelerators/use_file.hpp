// The file `use` in a run's control folder: what the run has used, and what its wrapper last saw of its cards.
//
// The job's user may have written it, so a reader trusts none of it for safety or money.
#pragma once

#include <string>

#include "hansa/types/cards.hpp"
#include "src/node/accelerators/cards.hpp"

namespace hansa {

inline constexpr const char* use_file = "use";

struct UseReport {
  RunUse use = {};
  std::string pool = {};
  std::string node = {};
  CudaVersion cuda = 0;
  Cards cards = {};  // their numbers, ids, faults, products and sizes

  std::string to_text() const;
  // Accepts untrusted bytes: the report always stays within the limits of RunUse.
  static UseReport from_text(std::string text);
  static UseReport read(int control_folder);
};

}  // namespace hansa
