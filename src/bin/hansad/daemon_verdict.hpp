// The verdict on all files of a site: those of src/site, and those that only the platform and the gateway can read.
#pragma once

#include "src/platform/templates/catalogue_file.hpp"
#include "src/site/config/verdict.hpp"

namespace hansa {

struct DaemonVerdict : SiteVerdict {
  templates::CatalogueContent catalogue{};
};

DaemonVerdict judge_all_files(SiteConfig site);

}  // namespace hansa
