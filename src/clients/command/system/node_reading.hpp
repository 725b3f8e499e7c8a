// The job of `hansa system publish`. It runs on a compute node as an unprivileged account, and uploads the node's
// system to the operator's own store at this site. Nothing leaves the site before the operator has agreed.
#pragma once

#include <nlohmann/json.hpp>

#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// `order` is a Publication with its pools and what is kept back. Returns an object with the whole "publication", and a
// "preview" for the operator. Its lists "system" and "module_folders" have a path and its bytes; "modules" has names;
// "staying_modules" a name and why; "kept", "closed" and "secret" the paths that are left out; "kept_in_vain" the kept
// paths that the node lacks.
Result<nlohmann::json> read_this_node(Daemon& daemon, const nlohmann::json& order);

}  // namespace hansa::client
