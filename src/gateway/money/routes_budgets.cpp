// /v1/budgets. The controller decides which budgets a caller sees.
#include "messages/requests.hpp"
#include "src/api/bills/json_billing.hpp"
#include "src/api/json/json_job.hpp"
#include "src/gateway/money/routes_billing.hpp"

namespace hansa::gateway {
namespace {

Complaint read_budget_names(const json& value, std::vector<std::string>& into) {
  return read_list(value, [&](const json& item) { return read_word(item, into.emplace_back()); });
}

const FormField<SetBudget> budget_fields[] = {
    {"name",
     [](const json& v, SetBudget& f) {
       return f.create ? read_word(v, f.name) : Complaint(ReasonCode::unknown_field, {{"field", "name"}});
     }},
    {"members", [](const json& v, SetBudget& f) { return read_budget_names(v, f.members.emplace()); }},
    {"accounts", [](const json& v, SetBudget& f) { return read_budget_names(v, f.accounts.emplace()); }},
    {"monthly", [](const json& v, SetBudget& f) { return read_money(v, f.monthly.emplace()); }},
    {"overdraft", [](const json& v, SetBudget& f) { return read_money(v, f.overdraft.emplace()); }},
    {"default", [](const json& v, SetBudget& f) { return read_flag(v, f.is_default.emplace()); }},
    {"closed", [](const json& v, SetBudget& f) { return read_flag(v, f.closed.emplace()); }},
};

const FormField<AddToBudget> top_up_fields[] = {
    {"amount", [](const json& v, AddToBudget& f) { return read_money(v, f.amount); }},
    {"reference", [](const json& v, AddToBudget& f) { return read_reference(v, f.reference); }},
};

const FormField<std::optional<std::string>> write_off_fields[] = {
    {"job", [](const json& v, std::optional<std::string>& job) { return read_word(v, job.emplace()); }},
};

Result<WriteOff> read_write_off(const HttpRequest& request, const std::string& budget, const SiteName& site) {
  const auto text = form_in(request, write_off_fields);
  if (!text) return text.error();
  if (!*text) return WriteOff{.name = budget};
  const auto job = read_job_name(**text, site);
  if (!job) return job.error();
  return WriteOff{.name = budget, .job = *job};
}

ShowReport changed_budget(const SiteName& site) {
  return [site](const BillingReport& report) {
    auto budget = billing::full_budget_json(report.budgets.at(0), site);
    budget["repeated"] = report.repeated;
    budget["written_off"] = format_amount(report.written_off);
    budget["unlimited"] = report.unlimited;
    return budget;
  };
}

}  // namespace

Complaint read_money(const json& value, Amount& into) {
  const auto amount = parse_amount(value.is_string()           ? value.get<std::string>()
                                   : value.is_number_integer() ? value.dump()
                                                               : "");
  if (!amount) return ReasonCode::must_be_money;
  into = *amount;
  return {};
}

Complaint read_reference(const json& value, std::string& into) {
  if (!value.is_string()) return read_word(value, into);
  std::string_view text = value.get_ref<const std::string&>();
  for (std::size_t before = 0; before != text.size();) {
    before = text.size();
    for (const std::string_view blank : {" ", "\t", "\r", "\n", "\u00A0", "\u3000", "\uFEFF"}) {
      if (text.starts_with(blank)) text.remove_prefix(blank.size());
      if (text.ends_with(blank)) text.remove_suffix(blank.size());
    }
  }
  return read_word(std::string(text), into);
}

void ask_billing(const RouteContext& context, const Caller& caller, ApiCall call, Respond respond, ShowReport show) {
  const auto render = [shown = std::move(show)](const BillingAnswer& answer) {
    return HttpResponse{.body = to_text(shown(*answer.report))};
  };
  context.handler.call(caller, std::move(call), answering<BillingAnswer>(std::move(respond), render));
}

void list_budgets(const RouteContext& context, HttpRequest request, const PathArguments&, Respond respond) {
  ask_billing(context, request.caller, billing_call(ListBudgets{}), std::move(respond),
              [](const BillingReport& report) {
                auto budgets = nlohmann::ordered_json::array();
                for (const auto& view : report.budgets) budgets.push_back(billing::budget_json(view));
                return nlohmann::ordered_json{{"currency", report.currency}, {"budgets", std::move(budgets)}};
              });
}

void get_budget(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  ask_billing(context, request.caller, billing_call(ListBudgets{arguments[0]}), std::move(respond),
              [site = context.site](const BillingReport& report) {
                return billing::full_budget_json(report.budgets.at(0), site);
              });
}

void set_budget(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto call = arguments.empty() ? form_in(request, budget_fields, SetBudget{.create = true}, {"name", "members"})
                                      : form_in(request, budget_fields, SetBudget{.name = arguments[0]});
  ask_billing(context, request.caller, call, std::move(respond), changed_budget(context.site));
}

void add_to_budget(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto call = form_in(request, top_up_fields, AddToBudget{.name = arguments[0]}, {"amount", "reference"});
  ask_billing(context, request.caller, call, std::move(respond), changed_budget(context.site));
}

void write_off(const RouteContext& context, HttpRequest request, const PathArguments& arguments, Respond respond) {
  const auto call = read_write_off(request, arguments[0], context.site);
  ask_billing(context, request.caller, call, std::move(respond), changed_budget(context.site));
}

}  // namespace hansa::gateway
