// Commands for a city government that issues vouchers for computing. They need no daemon: voucher key, sign, verify.
#pragma once

#include <span>
#include <string>

#include "hansa/types/result.hpp"

namespace hansa {

Status run_city_command(std::span<const std::string> arguments);

}  // namespace hansa
