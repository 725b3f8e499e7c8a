// Reads the operator's templates and images from TOML. An error names file and line, and rejects the whole catalogue.
#pragma once

#include "src/platform/templates/template_job.hpp"

namespace hansa::templates {

// An image that users pick by its title.
struct ListedImage {
  std::string name;
  Translated title;
  std::string reference;
  std::vector<std::string> models;  // the image suits cards whose model has one of these words; empty: all cards
};

struct CatalogueContent {
  std::vector<Template> templates;
  std::vector<ListedImage> images;
};

// Also reads the files that the templates name, relative to the folder of `path`.
Result<CatalogueContent> parse_templates(std::string_view text, const std::string& path);
// An empty path gives an empty catalogue.
Result<CatalogueContent> load_templates(const std::string& path);

}  // namespace hansa::templates
