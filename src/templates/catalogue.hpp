// Catalogue: the templates that are in force. Any thread.
#pragma once

#include <memory>
#include <mutex>

#include "src/gateway/access/template_access.hpp"
#include "src/images/reference.hpp"
#include "src/templates/template_job.hpp"

namespace hansa::templates {

class Catalogue final : public TemplateAccess {
 public:
  void replace(std::vector<Template> all);
  bool names_image(const images::Reference& image) const;

  std::string list() const override;
  Result<TemplateJob> make_job(const std::string& name, std::string_view request, bool is_quote) const override;

 private:
  using Templates = std::shared_ptr<const std::vector<Template>>;
  Templates in_force() const;

  mutable std::mutex mutex_;
  Templates templates_ = std::make_shared<std::vector<Template>>();
};

}  // namespace hansa::templates
