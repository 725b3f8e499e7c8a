// Charges as OGF usage records, in the profile that APEL reads: the Compute Accounting Record.
#include <cmath>
#include <utility>

#include "src/clients/command/billing/charge_export.hpp"
#include "src/clients/command/billing/export_text.hpp"
#include "src/clients/command/text/json_read.hpp"

namespace hansa::client {
namespace {

std::string urf_attribute(const std::string& name, const std::string& value) {
  return value.empty() ? "" : " urf:" + name + "=\"" + markup_text(value) + '"';
}

std::string urf_element(const std::string& name, const std::string& text, const std::string& attributes = "") {
  return text.empty() ? "" : "<urf:" + name + attributes + ">" + markup_text(text) + "</urf:" + name + ">";
}

std::string urf_duration(const nlohmann::json& charge, const char* field) {
  return "PT" + std::to_string(std::llround(number_of(charge, field))) + "S";
}

const char* urf_status(const std::string& state) {
  return state == "COMPLETED" ? "completed" : state == "CANCELLED" ? "aborted" : "failed";
}

std::string usage_record(const nlohmann::json& charge) {
  const auto text = [&](const char* field) { return text_of(charge, field); };
  const auto moment = [&](const char* field) { return whole_seconds(text(text(field).empty() ? "written" : field)); };
  const auto id = text("list") + "/" + text("number");
  const auto local_id = !text("corrects").empty() ? id : text("slurm_job").empty() ? text("run") : text("slurm_job");
  const std::string parts[] = {
      "<urf:RecordIdentity" + urf_attribute("recordId", id) + urf_attribute("createTime", moment("written")) + "/>",
      "<urf:JobIdentity>" + urf_element("GlobalJobId", text("job")) + urf_element("LocalJobId", local_id) +
          "</urf:JobIdentity>",
      "<urf:UserIdentity>" + urf_element("Group", text("budget")) + urf_element("LocalUserId", text("user")) +
          "</urf:UserIdentity>",
      urf_element("JobName", text("name")),
      urf_element("Charge", text("amount"), urf_attribute("unit", text("currency"))),
      urf_element("Status", urf_status(text("state"))),
      "<urf:Infrastructure" + urf_attribute("type", text("host") == text("origin") ? "local" : "grid") + "/>",
      urf_element("WallDuration", urf_duration(charge, "elapsed_s")),
      urf_element("CpuDuration", urf_duration(charge, "cpu_s"), urf_attribute("usageType", "all")),
      urf_element("NodeCount", number_of(charge, "nodes") > 0 ? text("nodes") : ""),
      urf_element("EndTime", moment("ended")),
      urf_element("StartTime", moment("started")),
      urf_element("MachineName", text("host")),
      urf_element("SubmitHost", text("origin")),
      urf_element("Queue", text("pool")),
      urf_element("Site", text("host")),
  };
  std::string record = "  <urf:UsageRecord>\n";
  for (const auto& part : parts) record += part.empty() ? "" : "    " + part + "\n";
  return record + "  </urf:UsageRecord>\n";
}

}  // namespace

Status print_usage_records(Daemon& daemon, const std::string& target) {
  const char* head =
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
      "<urf:UsageRecords xmlns:urf=\"http://eu-emi.eu/namespaces/2012/11/computerecord\">\n";
  auto read = read_charges(daemon, target, [&](const nlohmann::json& page) {
    print(std::exchange(head, ""));
    for (const auto& charge : page) print(usage_record(charge));
    return success();
  });
  if (read) print("</urf:UsageRecords>\n");
  return read;
}

}  // namespace hansa::client
