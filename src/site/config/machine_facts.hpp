// Fills in what a site announces about its machines. Unless configured otherwise, they are assumed to match this one.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "hansa/ports/backend.hpp"
#include "hansa/types/provisions.hpp"
#include "src/site/config/site_config.hpp"

namespace hansa {

// Adds the architecture to the pools, and labels for this release, the C library and the system's Python.
void add_machine_facts(std::vector<Pool>& pools, std::vector<std::string>& labels, bool runs_jobs_here);
// Adds the labels that say what the backend can do. Returns the programs that guests find at this site.
std::set<std::string> add_backend_labels(SiteConfig& config, BackendAbilities abilities);

// Null for a backend that runs no programs.
std::unique_ptr<Provider> make_provider(const SiteConfig& config, const BackendAbilities& abilities);

}  // namespace hansa
