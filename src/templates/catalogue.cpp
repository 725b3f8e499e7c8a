#include "src/templates/catalogue.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "messages/jobs.hpp"
#include "messages/requests.hpp"
#include "src/api/json_common.hpp"
#include "src/bundle/files.hpp"
#include "src/job_description/submit_json.hpp"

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
  return {{"name", each.name},
          {"title", translated_json(each.title)},
          {"description", translated_json(each.description)},
          {"image", image ? image->name() : ""},
          {"resources", client::resources_json(each.form, *client::shape_of(each.form))},
          {"fields", std::move(fields)}};
}

}  // namespace

void Catalogue::replace(std::vector<Template> all) {
  const std::lock_guard lock(mutex_);
  templates_ = std::make_shared<std::vector<Template>>(std::move(all));
}

Catalogue::Templates Catalogue::in_force() const {
  const std::lock_guard lock(mutex_);
  return templates_;
}

bool Catalogue::names_image(const images::Reference& image) const {
  const auto all = in_force();
  return std::any_of(all->begin(), all->end(), [&](const Template& each) {
    const auto own = images::parse_reference(each.form.image);
    return own && *own == image;
  });
}

std::string Catalogue::list() const {
  const auto all = in_force();
  auto shown = ordered_json::array();
  for (const auto& each : *all) shown.push_back(template_json(each));
  return gateway::to_text({{"templates", std::move(shown)}});
}

Result<TemplateJob> Catalogue::make_job(const std::string& name, std::string_view request, bool is_quote) const {
  const auto all = in_force();
  const auto chosen = std::find_if(all->begin(), all->end(), [&](const Template& each) { return each.name == name; });
  if (chosen == all->end())
    return not_found({ReasonCode::template_not_found, {{"name", staging::shown_path(name, 80)}}});
  const auto typed = nlohmann::json::parse(request.empty() ? "{}" : request, nullptr, false);
  auto body = typed.is_discarded() ? usage_error(ReasonCode::not_json) : job_of(*chosen, typed, is_quote);
  if (!body) return body.error();
  TemplateJob job{.body = std::move(*body)};
  for (const auto& [path, content] : chosen->files) {
    if (!is_quote && !content.empty()) job.chunks.push_back(content);
  }
  return job;
}

}  // namespace hansa::templates
