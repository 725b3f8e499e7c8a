// Lets the tasks of a step on one node share one container.
//
// In containers of their own they could not exchange memory, as MPI and NCCL do, and Ascend's driver gives a card to
// one mount namespace only. So the first task builds the container and leaves a process that hands it to the others.
#pragma once

#include <functional>
#include <string>

namespace hansa {

// Only this step's tasks on this node may use the path `socket`. This function and `build` return an error, or "".
std::string enter_shared_container(const std::string& socket, const std::function<std::string()>& build);

}  // namespace hansa
