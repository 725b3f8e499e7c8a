#pragma once

#include <functional>

#include "hansa/types/api.hpp"

namespace hansa {

// Sends a call to the site's controller, from any thread. `answer` is called once, on any thread; with an error if the
// controller is not running.
using AskController = std::function<void(const Caller& caller, ApiCall call, std::function<void(ApiReply)> answer)>;

}  // namespace hansa
