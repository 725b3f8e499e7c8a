// Manifests of bundles in JSON: {"entries": [{"path", "kind": "file|folder|link", "mode", "size_bytes", "target",
// "chunks": [hash, …]}], "modified": [time or null, …]}. Only `path` is required; mode is octal text, as people write
// it: "0755". The times stand beside the entries, in their order, since release 0.1.0 refuses a new field of an entry.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "hansa/types/bundle.hpp"
#include "hansa/types/result.hpp"

namespace hansa::gateway {

nlohmann::ordered_json manifest_json(const Manifest& manifest);
// Checks form and bounds; whether a path stays inside is judged by who writes files.
Result<Manifest> read_manifest(const nlohmann::json& value);

}  // namespace hansa::gateway
