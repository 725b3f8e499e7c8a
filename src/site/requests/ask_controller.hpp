// How the services of a site reach its controller, whose thread they do not know.
#pragma once

#include <functional>

#include "hansa/types/api.hpp"

namespace hansa {

// May be called from any thread. The answer comes once, from any thread: an error of its own while the controller is
// not there.
using AskController = std::function<void(const Caller& caller, ApiCall call, std::function<void(ApiReply)> answer)>;

}  // namespace hansa
