// Finds out by trying which means of a guest's sandbox this machine allows the caller.
#pragma once

#include "src/node/run/run_files.hpp"

namespace hansa {

// Adds the fields "own_root", "call_filter", "own_sockets" and "network_helper", and on failure "no_root" with why.
void try_sandbox(FieldText& out);

}  // namespace hansa
