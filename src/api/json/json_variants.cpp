#include "src/api/json/json_variants.hpp"

#include <algorithm>

#include "hansa/types/architecture.hpp"
#include "hansa/types/site_abilities.hpp"
#include "messages/requests.hpp"
#include "src/api/json/json_fields.hpp"
#include "src/api/json/json_script.hpp"

namespace hansa::gateway {
namespace {

constexpr std::size_t variants_max = 16;

struct VariantDraft {
  Variant variant;
  VariantPayload payload;
};

const FormField<VariantDraft> variant_fields[] = {
    {"model", [](const json& v, VariantDraft& d) { return read_word(v, d.variant.model); }},
    {"architectures", [](const json& v, VariantDraft& d) { return read_architectures(v, d.variant.architectures); }},
    {"script", [](const json& v, VariantDraft& d) { return read_text(v, d.payload.script, long_text_bytes_max); }},
    {"script_base64", [](const json& v, VariantDraft& d) { return read_script_base64(v, d.payload.script); }},
    {"environment", [](const json& v, VariantDraft& d) { return read_map(v, d.payload.environment); }},
};

// Matches model names loosely: "a100" finds "A100" and "nvidia-a100". Null if no variant is for this model.
const Variant* variant_called(const std::string& model, const std::vector<Variant>& variants) {
  for (const auto& each : variants) {
    if (names_model(model, {.model = each.model}) || names_model(each.model, {.model = model})) return &each;
  }
  return nullptr;
}

std::vector<std::string> architectures_of_images(const JobRequest& request, const std::string& model) {
  std::vector<std::string> names;
  for (const auto& volume : request.volumes) {
    if (volume.kind == VolumeKind::image && volume.model == model && !volume.architecture.empty())
      names.push_back(volume.architecture);
  }
  return names.empty() && !model.empty() ? architectures_of_images(request, "") : names;
}

Complaint keep_to_images(const std::vector<std::string>& of_images, std::vector<std::string>& architectures) {
  if (of_images.empty()) return {};
  if (architectures.empty()) architectures = of_images;
  std::erase_if(architectures, [&](const auto& name) { return std::ranges::find(of_images, name) == of_images.end(); });
  if (!architectures.empty()) return {};
  return in_field("architectures", {ReasonCode::must_fit_image, {{"architecture", of_images.front()}}});
}

}  // namespace

Reason read_architectures(const json& value, std::vector<std::string>& into) {
  return read_list(value, [&](const json& item) -> Complaint {
    const auto name = architecture_named(item.is_string() ? item.get<std::string>() : "");
    if (name.empty()) return {ReasonCode::must_be_one_of, {{"words", std::string(architecture_names)}}};
    if (std::ranges::find(into, name) == into.end()) into.emplace_back(name);
    return {};
  });
}

Reason read_variants(const json& value, JobForm& into) {
  if (value.is_array() && value.size() > variants_max) return {ReasonCode::must_have_fewer, {{"most", variants_max}}};
  auto& variants = into.request.resources.variants;
  return read_list(value, [&](const json& item) -> Complaint {
    VariantDraft draft;
    if (auto complaint = read_form(item, draft, variant_fields); !complaint.empty()) return complaint;
    const auto& model = draft.payload.model = draft.variant.model;
    if (model.empty()) return in_field("model", ReasonCode::must_be_given);
    if (variant_called(model, variants) != nullptr) return in_field("model", ReasonCode::variant_twice);
    variants.push_back(std::move(draft.variant));
    into.payload.variants.push_back(std::move(draft.payload));
    return {};
  });
}

Reason complete_variants(JobForm& form) {
  auto& resources = form.request.resources;
  const auto given = std::exchange(resources.variants, {});
  if (given.empty()) return keep_to_images(architectures_of_images(form.request, ""), resources.architectures);
  if (resources.models.empty()) std::ranges::transform(given, std::back_inserter(resources.models), &Variant::model);
  for (const auto& model : resources.models) {
    const auto* own = variant_called(model, given);
    auto& variant = resources.variants.emplace_back(own != nullptr ? *own : Variant{.model = model});
    auto complaint = keep_to_images(architectures_of_images(form.request, variant.model), variant.architectures);
    if (!complaint.empty()) return in_field("variants", std::move(complaint));
  }
  form.request.wishes.host_labels.emplace_back(variants_label);
  return {};
}

}  // namespace hansa::gateway
