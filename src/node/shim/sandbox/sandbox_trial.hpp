// Finds out by trying which means of a guest's sandbox this machine allows the caller.
#pragma once

#include "src/node/run/run_files.hpp"

namespace hansa {

// Adds "own_root" or why there is "no_root", "call_filter", "own_sockets" and "network_helper".
void try_sandbox(FieldText& out);

}  // namespace hansa
