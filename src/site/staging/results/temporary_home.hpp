// What a run left in its temporary home, as results below ".hansa/home/". Caches, empty folders and links that
// are absolute or contain ".." are left out.
#pragma once

#include <string>

#include "hansa/types/bundle.hpp"
#include "hansa/types/job.hpp"
#include "src/files/pack.hpp"

namespace hansa::staging {

// Adds as much as fits the limits beside the other results; the rest is missing, as "~/PATH". Fails only if `sink`
// does.
Status collect_home(const std::string& home, const BundleLimits& limits, ChunkSink& sink, Manifest& results,
                    MissingResults& missing);

}  // namespace hansa::staging
