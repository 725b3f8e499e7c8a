// The result of checking all files of a site: those that src/site reads, and those of the platform and the gateway.
#pragma once

#include "src/platform/templates/catalogue_file.hpp"
#include "src/site/config/verdict.hpp"

namespace hansa {

struct DaemonVerdict : SiteVerdict {
  templates::CatalogueContent catalogue{};
};

DaemonVerdict judge_all_files(SiteConfig site);

}  // namespace hansa
