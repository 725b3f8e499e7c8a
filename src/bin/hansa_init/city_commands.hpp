// The commands of a city that funds vouchers. They need no daemon: hansa voucher key, sign and verify.
#pragma once

#include <span>
#include <string>

#include "hansa/types/result.hpp"

namespace hansa {

Status run_city_command(std::span<const std::string> arguments);

}  // namespace hansa
