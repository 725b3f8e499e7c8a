// Reads the operator's templates from TOML. A mistake names file and line, and nothing of such a file is taken.
#pragma once

#include "src/templates/template_job.hpp"

namespace hansa::templates {

// Also reads the files that the templates name, relative to the folder of `path`.
Result<std::vector<Template>> parse_templates(std::string_view text, const std::string& path);
// None for an empty path.
Result<std::vector<Template>> load_templates(const std::string& path);

}  // namespace hansa::templates
