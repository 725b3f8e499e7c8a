// Reads the operator's templates and images from TOML. A mistake names file and line, and nothing of such a file is
// taken.
#pragma once

#include "src/platform/templates/template_job.hpp"

namespace hansa::templates {

// An image that users pick by its title.
struct ListedImage {
  std::string name;
  Translated title;
  std::string reference;
  std::vector<std::string> models;  // it suits the cards whose model has one of these words; empty: all
};

struct CatalogueContent {
  std::vector<Template> templates;
  std::vector<ListedImage> images;
};

// Also reads the files that the templates name, relative to the folder of `path`.
Result<CatalogueContent> parse_templates(std::string_view text, const std::string& path);
// None for an empty path.
Result<CatalogueContent> load_templates(const std::string& path);

}  // namespace hansa::templates
