// Catalogue: the templates and listed images that are in force. Any thread.
#pragma once

#include <memory>
#include <mutex>

#include "src/files/images/reference.hpp"
#include "src/platform/templates/catalogue_file.hpp"
#include "src/platform/templates/template_access.hpp"

namespace hansa::templates {

class Catalogue final : public TemplateAccess {
 public:
  void replace(CatalogueContent all);
  bool names_image(const images::Reference& image) const;
  Result<std::string> reference_of_listed(const std::string& name) const;

  std::string list() const override;
  std::string list_images() const override;
  Result<TemplateJob> make_job(const std::string& name, std::string_view request, bool is_quote,
                               const IsRunning& is_running) const override;

 private:
  using Content = std::shared_ptr<const CatalogueContent>;
  Content in_force() const;

  mutable std::mutex mutex_;
  Content content_ = std::make_shared<CatalogueContent>();
};

}  // namespace hansa::templates
