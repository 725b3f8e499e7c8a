// The routes of saved images. They block, so route_runner.cpp runs them on the workers for volumes.
#include "hansa/types/datasets.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_volume.hpp"
#include "src/gateway/http/request_form.hpp"
#include "src/gateway/routing/routes.hpp"
#include "src/gateway/routing/routes_common.hpp"
#include "src/platform/image_fetch/image_access.hpp"
#include "src/platform/templates/template_access.hpp"

namespace hansa::gateway {
namespace {

Complaint read_short_name(const json& value, std::string& into) {
  const bool is_name = read_word(value, into).empty() && is_dataset_name(into) && into != "." && into != "..";
  return is_name ? ReasonCode::none : ReasonCode::must_be_short_name;
}

const FormField<ImageToSave> saved_image_fields[] = {
    {"name", [](const json& v, ImageToSave& i) { return read_short_name(v, i.name); }},
    {"reference", [](const json& v, ImageToSave& i) { return read_word(v, i.reference, 1'024); }},
    {"user", [](const json& v, ImageToSave& i) { return read_word(v, i.user); }},
    {"password", [](const json& v, ImageToSave& i) { return read_text(v, i.password, 16'384); }},
    {"upload", [](const json& v, ImageToSave& i) { return read_short_name(v, i.upload.dataset); }},
    {"selection", [](const json& v, ImageToSave& i) { return read_short_name(v, i.upload.selection); }},
};

}  // namespace

void list_images(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  auto rows = nlohmann::ordered_json::array();
  for (const auto& [name, volumes] : context.images->saved(request.caller)) {
    rows.push_back({{"name", name}, {"volumes", nlohmann::ordered_json::array()}});
    for (const auto& volume : volumes) rows.back()["volumes"].push_back(volume_json(volume));
  }
  const auto* catalogue = context.platform.templates;
  const auto listed = nlohmann::ordered_json::parse(catalogue != nullptr ? catalogue->list_images() : "[]");
  respond({.body = to_text(
               {{"images", std::move(rows)}, {"listed", listed}, {"registries", context.images->registries()}})});
}

void save_image(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  const auto form = form_in(request, saved_image_fields, {}, {"name"});
  if (form && form->reference.empty() && form->upload.selection.empty())
    return respond(bad_parameter(form->upload.dataset.empty() ? "reference" : "selection", ReasonCode::must_be_given));
  const auto state = form ? context.images->save(request.caller, *form) : form.error();
  respond(state ? HttpResponse{.body = to_text({{"state", to_word(*state)}})} : problem(state.error()));
}

void remove_image(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto removed = context.images->remove(request.caller, arguments.front());
  if (!removed) return respond(problem(removed.error()));
  context.audit({.act = "remove_image", .actor = request.caller.user, .subject = arguments.front(), .allowed = true});
  respond({.status = 204});
}

}  // namespace hansa::gateway
