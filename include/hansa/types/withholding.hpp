// What a site keeps from other sites unless a job's user names it. Each level includes the one before.
#pragma once

#include <cstdint>

namespace hansa {

enum class Withholding : std::uint8_t {
  nothing,
  secret_names,  // variables such as HF_TOKEN
  credentials,   // also variables with a password in a URL, and key files that --workdir or --input select
};

}  // namespace hansa
