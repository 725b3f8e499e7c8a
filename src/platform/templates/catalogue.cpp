#include "src/platform/templates/catalogue.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "messages/jobs.hpp"
#include "messages/requests.hpp"
#include "messages/sessions.hpp"
#include "src/api/job_options/submit_json.hpp"
#include "src/api/json/json_common.hpp"
#include "src/files/files.hpp"

namespace hansa::templates {
namespace {

using nlohmann::ordered_json;

ordered_json translated_json(const Translated& text) {
  return {{"en", text.en}, {"zh", text.zh}};
}

ordered_json field_json(const Field& field) {
  ordered_json shown{{"name", field.name},
                     {"type", field_type_words[static_cast<std::size_t>(field.type)]},
                     {"title", translated_json(field.title)},
                     {"help", translated_json(field.help)}};
  if (field.default_value) shown["default"] = *field.default_value;
  if (field.is_numeric()) shown["min"] = decimal_text(field.min);
  if (field.is_numeric()) shown["max"] = decimal_text(field.max);
  if (!field.choices.empty()) shown["choices"] = field.choices;
  return shown;
}

ordered_json template_json(const Template& each) {
  const auto image = images::parse_reference(each.form.image);
  auto fields = ordered_json::array();
  for (const auto& field : each.fields) fields.push_back(field_json(field));
  ordered_json shown{{"name", each.name},
                     {"title", translated_json(each.title)},
                     {"description", translated_json(each.description)},
                     {"image", image ? image->name() : ""},
                     {"resources", client::resources_json(each.form, *client::shape_of(each.form))},
                     {"fields", std::move(fields)}};
  if (!each.form.service.empty())
    shown["service"] = {{"name", each.form.service}, {"replicas", each.form.replicas.value_or(1)}};
  return shown;
}

}  // namespace

void Catalogue::replace(CatalogueContent all) {
  const std::lock_guard lock(mutex_);
  content_ = std::make_shared<CatalogueContent>(std::move(all));
}

Catalogue::Content Catalogue::in_force() const {
  const std::lock_guard lock(mutex_);
  return content_;
}

bool Catalogue::names_image(const images::Reference& image) const {
  const auto all = in_force();
  const auto is_it = [&](const std::string& reference) {
    const auto own = images::parse_reference(reference);
    return own && *own == image;
  };
  return std::ranges::any_of(all->templates, [&](const Template& each) { return is_it(each.form.image); }) ||
         std::ranges::any_of(all->images, is_it, &ListedImage::reference);
}

Result<std::string> Catalogue::reference_of_listed(const std::string& name) const {
  const auto all = in_force();
  const auto found = std::ranges::find(all->images, name, &ListedImage::name);
  if (found != all->images.end()) return found->reference;
  std::string names;
  for (const auto& each : all->images) names += (names.empty() ? "" : ", ") + each.name;
  return not_found({ReasonCode::image_not_listed, {{"image", staging::shown_path(name, 80)}, {"names", names}}});
}

std::string Catalogue::list_images() const {
  const auto all = in_force();
  auto shown = ordered_json::array();
  for (const auto& each : all->images)
    shown.push_back({{"name", each.name}, {"title", translated_json(each.title)}, {"models", each.models}});
  return gateway::to_text(shown);
}

std::string Catalogue::list() const {
  const auto all = in_force();
  auto shown = ordered_json::array();
  for (const auto& each : all->templates) shown.push_back(template_json(each));
  return gateway::to_text({{"templates", std::move(shown)}});
}

Result<TemplateJob> Catalogue::make_job(const std::string& name, std::string_view request, bool is_quote,
                                        const IsRunning& is_running) const {
  const auto all = in_force();
  const auto chosen = std::ranges::find(all->templates, name, &Template::name);
  if (chosen == all->templates.end())
    return not_found({ReasonCode::template_not_found, {{"name", staging::shown_path(name, 80)}}});
  const auto typed = nlohmann::json::parse(request.empty() ? "{}" : request, nullptr, false);
  auto body = typed.is_discarded() ? usage_error(ReasonCode::not_json) : job_of(*chosen, typed, is_quote, is_running);
  if (!body) return body.error();
  TemplateJob job{.body = std::move(*body)};
  for (const auto& [path, content] : chosen->files) {
    if (!is_quote && !content.empty()) job.chunks.push_back(content);
  }
  return job;
}

}  // namespace hansa::templates
