#include "src/platform/templates/template_job.hpp"

#include <algorithm>

#include "hansa/types/sessions/idle.hpp"
#include "messages/requests.hpp"
#include "src/api/job_options/submit_json.hpp"
#include "src/api/json/json_common.hpp"
#include "src/api/json/json_fields.hpp"
#include "src/files/chunk.hpp"
#include "src/files/files.hpp"

namespace hansa::templates {
namespace {

using nlohmann::json;

// The options of `hansa submit` that a template's user may set: where, when and from which budget, but not what runs.
constexpr std::string_view users_options[] = {"name",      "account", "time",  "prefer",  "deadline",
                                              "max-cost",  "region",  "sites", "pool",    "gpu",
                                              "workspace", "idle",    "serve", "replicas"};

struct Typed {
  Values values;
  Values options;
  std::string max_run_cost;  // checked later, when the job is submitted
};

Reason unknown_name(const std::string& name) {
  return {ReasonCode::unknown_field, {{"field", staging::shown_path(name, 60)}}};
}

// An empty text counts as not given, as in a form.
Reason read_typed(const json& object, Values& into) {
  if (!object.is_object()) return ReasonCode::must_be_object;
  for (const auto& [name, value] : object.items()) {
    const auto text = value.is_null() ? std::string() : scalar_text(value);
    if (!text) return in_field(staging::shown_path(name, 60), reason_of(text.error()));
    if (!text->empty()) into[name] = *text;
  }
  return {};
}

Reason read_run_cost(const json& value, Typed& typed) {
  const auto text = scalar_text(value);
  if (!text) return reason_of(text.error());
  typed.max_run_cost = *text;
  return {};
}

const gateway::FormField<Typed> typed_fields[] = {
    {"values", [](const json& v, Typed& typed) { return read_typed(v, typed.values); }},
    {"options", [](const json& v, Typed& typed) { return read_typed(v, typed.options); }},
    {"max_run_cost", read_run_cost},
};

Result<Values> checked_values(const std::vector<Field>& fields, Values values, bool is_quote) {
  for (auto& given : values) {
    const auto field = std::find_if(fields.begin(), fields.end(), [&](auto& each) { return each.name == given.first; });
    if (field == fields.end()) return usage_error(unknown_name(given.first));
    const auto value = checked_value(*field, given.second);
    if (!value) return usage_error(in_field(field->name, reason_of(value.error())));
    given.second = *value;
  }
  for (const auto& field : fields) {
    if (field.default_value) values.emplace(field.name, *field.default_value);
    if (!is_quote && !values.contains(field.name)) return usage_error(in_field(field.name, ReasonCode::must_be_given));
  }
  return values;
}

Result<client::SubmitForm> form_with(const Template& chosen, const Values& values, const Values& options) {
  auto form = chosen.form;
  form.name = chosen.name;
  if (form.passed_through.ports && !form.passed_through.idle_s) form.passed_through.idle_s = usual_idle_s;
  for (const auto& [name, value] : options) {
    if (std::find(std::begin(users_options), std::end(users_options), name) == std::end(users_options))
      return usage_error(in_field("options", unknown_name(name)));
    if (auto applied = client::apply_submit_option(name, value, form); !applied) return applied.error();
  }
  for (const auto& field : chosen.fields) {
    if (field.type == FieldType::dataset && values.contains(field.name))
      form.datasets.push_back(values.at(field.name) + ":require");
  }
  return form;
}

void add_template_files(const Template& chosen, nlohmann::ordered_json& job) {
  for (const auto& [name, content] : chosen.files) {
    std::vector<std::string> chunks;
    if (!content.empty()) chunks.push_back(to_hex(staging::chunk_hash(content)));
    job["inputs"]["entries"].push_back(
        {{"path", name}, {"kind", "file"}, {"mode", "0755"}, {"size_bytes", content.size()}, {"chunks", chunks}});
  }
}

}  // namespace

Result<std::string> job_of(const Template& chosen, const json& request, bool is_quote, const IsRunning& is_running) {
  Typed typed;
  if (auto complaint = gateway::read_form(request, typed, typed_fields); !complaint.empty())
    return gateway::wrong_body(std::move(complaint));
  const auto values = checked_values(chosen.fields, typed.values, is_quote);
  auto form = values ? form_with(chosen, *values, typed.options) : values.error();
  const auto shape = form ? client::shape_of(*form) : form.error();
  if (!shape) return shape.error();
  // The template's number of replicas is for a new service. An update keeps the number that the service has.
  if (!typed.options.contains("replicas") && is_running(form->service)) form->replicas.reset();
  // HANSA_TEMPLATE lets the web page refill the form for a rerun. The job inherits no variables from the daemon.
  const auto origin =
      "HANSA_TEMPLATE=" + gateway::to_text({{"name", chosen.name}, {"values", *values}, {"options", typed.options}});
  // Without PYTHONUNBUFFERED, the page would show an empty log while a Python program runs.
  const char* const variables[] = {origin.c_str(), "PYTHONUNBUFFERED=1", nullptr};
  auto work = fill_command(chosen.command, *values);
  work.environment = variables;
  auto job = client::job_json(work, *form, *shape);
  if (!typed.max_run_cost.empty()) job["max_run_cost"] = typed.max_run_cost;
  add_template_files(chosen, job);
  return gateway::to_text(job);
}

}  // namespace hansa::templates
