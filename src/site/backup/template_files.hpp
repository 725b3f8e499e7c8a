// The files that a backup needs so that the catalogue of templates loads after a restore.
#pragma once

#include <set>
#include <string>

namespace hansa {

// The catalogue, its templates' files and their images' archives; absolute, or relative to the catalogue's folder.
std::set<std::string> files_of_templates(const std::string& catalogue);

}  // namespace hansa
