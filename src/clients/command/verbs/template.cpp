#include "src/clients/command/submit/quote_table.hpp"
#include "src/clients/command/submit/submit_job.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/table.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {
namespace {

std::string in_own_language(const nlohmann::json& object, const char* field) {
  return text_of(object_of(object, field), language_of_terminal() == Language::zh ? "zh" : "en");
}

std::string values_of_field(const nlohmann::json& field) {
  if (field.contains("min")) return text_of(field, "min") + ".." + text_of(field, "max");
  return field.contains("choices") ? text_of(field, "choices") : "-";
}

Table templates_table(const nlohmann::json& all) {
  Table table{.header = {N_("NAME"), N_("TITLE"), N_("DESCRIPTION")}, .rows = {}};
  for (const auto& each : list_of(all, "templates"))
    table.rows.push_back({text_of(each, "name"), in_own_language(each, "title"), in_own_language(each, "description")});
  return table;
}

Table template_fields_table(const nlohmann::json& chosen) {
  Table table{.header = {N_("FIELD"), N_("TYPE"), N_("VALUES"), N_("DEFAULT"), N_("TITLE"), N_("DESCRIPTION")},
              .rows = {}};
  for (const auto& field : list_of(chosen, "fields")) {
    table.rows.push_back({text_of(field, "name"), text_of(field, "type"), values_of_field(field),
                          field.contains("default") ? text_of(field, "default") : "-", in_own_language(field, "title"),
                          in_own_language(field, "help")});
  }
  return table;
}

Outcome show_templates(Context& context, const Args& args) {
  const auto reply = context.daemon.ask({.target = "/v1/templates"});
  const auto all = reply ? parse_answer(reply->body) : reply.error();
  if (!all) return all.error();
  const auto show = [&](const nlohmann::json& shown, Table (*table_of)(const nlohmann::json&)) {
    return print(args.has("json") ? shown.dump() + "\n" : table_of(shown).text(context.coloured)), 0;
  };
  if (args.words.size() == 1) return show(*all, templates_table);
  for (const auto& each : list_of(*all, "templates")) {
    if (text_of(each, "name") == args.words[1]) return show(each, template_fields_table);
  }
  return not_found(tr("this site has no template '{}'; hansa template list names all", args.words[1]));
}

Result<nlohmann::ordered_json> template_request(const Args& args) {
  auto request = nlohmann::ordered_json::object();
  for (const auto& word : std::span(args.words).subspan(2)) {
    const auto equals = word.find('=');
    if (equals == std::string::npos) return usage_error(tr("'{}' sets no field: write FIELD=VALUE", word));
    request["values"][word.substr(0, equals)] = word.substr(equals + 1);
  }
  for (const auto& [name, value] : args.given) {
    if (!value.empty()) request["options"][name] = value;  // options without a value are not for the job
  }
  return request;
}

Outcome submit_from_template(Context& context, const Args& args) {
  SubmitForm form;
  for (const auto& [name, value] : args.given) {
    if (auto applied = apply_submit_option(name, value, form); !applied) return applied.error();
  }
  const auto request = template_request(args);
  if (!request) return request.error();
  const auto target =
      "/v1/templates/" + escape(args.words[1]) + (form.manner.test_only ? "/jobs?test_only=1" : "/jobs");
  const auto reply =
      context.daemon.ask({.method = "POST", .target = target, .json = &*request, .idempotency_key = random_key()});
  if (!reply) return reply.error();
  if (!form.manner.test_only) return tell_submitted(context, form, *reply);
  return form.manner.json ? print_quote(reply->body, true, false) : print_costs(reply->body, 1, context.coloured);
}

}  // namespace

Outcome run_template(Context& context, const Args& args) {
  const auto& words = args.words;
  if (words.size() >= 2 && words[0] == "submit") return submit_from_template(context, args);
  if ((words.size() == 1 && words[0] == "list") || (words.size() == 2 && words[0] == "show"))
    return show_templates(context, args);
  return usage_error(tr("write template list, template show NAME or template submit NAME FIELD=VALUE…"));
}

}  // namespace hansa::client
