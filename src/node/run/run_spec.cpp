#include "src/node/run/run_spec.hpp"

#include <cstdlib>

#include "hansa/types/old_sentences.hpp"
#include "hansa/types/option_texts.hpp"
#include "hansa/types/sessions/workspace.hpp"

namespace hansa {

static void add_cgroup(FieldText& out, const CgroupPlan& plan) {
  out.add("cgroup", plan.folder);
  if (!plan.oom_file.empty()) out.add("cgroup.oom", plan.oom_file);
  for (const auto& [file, value] : plan.settings) {
    out.add("cgroup.file", file);
    out.add("cgroup.value", value);
  }
}

std::string RunSpec::variable(const std::string& name) const {
  const auto begin = name + "=";
  for (const auto& each : environment) {
    if (each.starts_with(begin)) return each.substr(begin.size());
  }
  return {};
}

bool RunSpec::has_workspace() const {
  return !variable(workspace_variable).empty();
}

std::string RunSpec::own_home() const {
  return has_workspace() ? workspace_path : home_folder;
}

void RunSpec::set_variable(const std::string& name, const std::string& value) {
  const auto begin = name + "=";
  std::erase_if(environment, [&](const std::string& each) { return each.starts_with(begin); });
  environment.push_back(begin + value);
}

std::string RunSpec::to_text() const {
  FieldText out;
  out.add("run", run);
  out.add("boot", boot);
  out.add("work", work_folder);
  out.add("start", start_folder);
  out.add("submit_folder", submit_folder);
  out.add("submit_folder_id", submit_folder_id);
  if (!stdout_in_copy.empty()) out.add("stdout_in_copy", stdout_in_copy);
  if (!stderr_in_copy.empty()) out.add("stderr_in_copy", stderr_in_copy);
  out.add("stdout_file", stdout_file);
  out.add("stderr_file", stderr_file);
  out.add("socket", socket);
  out.add("calls_folder", calls_folder);
  out.add("secret", secret);
  out.add("appends", appends);
  LaunchOptions::visit_options(launch, [&](const char* name, const auto& field) {
    if (const auto text = option_text(field)) out.add(name, *text);
  });
  out.add("users_folder", users_folder);
  out.add("preparation", preparation);
  out.add("tmp", tmp_folder);
  out.add("short_tmp", short_tmp);
  out.add("home", home_folder);
  out.add("script", script);
  for (const auto& argument : arguments) out.add("argument", argument);
  for (const auto& each : environment) out.add("environment", each);
  for (const auto& name : search_paths) out.add("search_path", name);
  out.add("join_stderr", join_stderr);
  out.add("switch_user", switch_user);
  if (stays_root) out.add("stays_root", stays_root);
  out.add("uid", static_cast<std::int64_t>(uid));
  out.add("gid", static_cast<std::int64_t>(gid));
  for (const auto group : groups) out.add("group", std::to_string(group));
  out.add("nice", nice);
  out.add("open_files", open_files);
  out.add("time_limit_us", time_limit_us);
  out.add("grace_us", grace_us);
  out.add("warn_signal", warn_signal);
  out.add("warn_before_us", warn_before_us);
  out.add("warns_script", warns_script);
  out.add("notice_signal", notice_signal);
  out.add("term_notice_us", term_notice_us);
  out.add("may_be_preempted", may_be_preempted);
  out.add("under_lease", under_lease);
  out.add("scope", scope);
  for (const auto& plan : cgroups) add_cgroup(out, plan);
  for (const auto& path : hidden) out.add("hidden", path);
  for (const auto& path : shown) out.add("shown", path);
  out.add("pulse_us", pulse_us);
  for (const auto& name : inherited) out.add("inherited", name);
  for (const auto& name : accelerator_variables) out.add("accelerator_variable", name);
  for (const auto& each : without_accelerators) out.add("without_accelerators", each);
  out.add("is_lent", is_lent);
  out.add("units", units);
  out.add("units_per_node", units_per_node);
  out.add("where", where);
  out.add("disk_bytes_max", disk_bytes_max);
  out.add("names_results", names_results);
  for (const auto& pattern : results) out.add("result", pattern);
  out.add("hosts", hosts);
  out.add("account_home", account_home);
  isolation.add_to(out);
  cards.add_to(out);
  mounts.add_to(out);
  limits.add_to(out);
  misses.add_to(out);
  return out.text();
}

static std::vector<CgroupPlan> read_cgroups(const FieldText& in) {
  std::vector<CgroupPlan> plans;
  for (const auto& [name, value] : in.entries()) {
    if (name == "cgroup") plans.push_back({.folder = std::string(value)});
    if (plans.empty()) continue;
    if (name == "cgroup.oom") plans.back().oom_file = value;
    if (name == "cgroup.file") plans.back().settings.emplace_back(value, "");
    if (name == "cgroup.value" && !plans.back().settings.empty()) plans.back().settings.back().second = value;
  }
  return plans;
}

std::optional<RunSpec> RunSpec::from_text(std::string text) {
  const auto in = FieldText::parse(std::move(text));
  if (!in || in->find("run").empty()) return std::nullopt;
  RunSpec spec;
  spec.run = in->find("run");
  spec.boot = in->find("boot");
  spec.work_folder = in->find("work");
  spec.start_folder = in->find("start");
  spec.submit_folder = in->find("submit_folder");
  spec.submit_folder_id = in->find("submit_folder_id");
  spec.stdout_in_copy = in->find("stdout_in_copy");
  spec.stderr_in_copy = in->find("stderr_in_copy");
  spec.stdout_file = in->find("stdout_file");
  spec.stderr_file = in->find("stderr_file");
  spec.socket = in->find("socket");
  spec.calls_folder = in->find("calls_folder");
  spec.secret = in->find("secret");
  spec.appends = in->number("appends") != 0;
  LaunchOptions::visit_options(spec.launch, [&](const char* name, auto& field) {
    for (const auto& value : in->all(name)) read_option_text(value, field);
  });
  spec.users_folder = in->find("users_folder");
  spec.preparation = in->find("preparation");
  spec.tmp_folder = in->find("tmp");
  spec.short_tmp = in->find("short_tmp");
  spec.home_folder = in->find("home");
  spec.script = in->find("script");
  spec.arguments = in->all("argument");
  spec.environment = in->all("environment");
  spec.search_paths = in->all("search_path");
  spec.join_stderr = in->number("join_stderr") != 0;
  spec.stays_root = in->number("stays_root") != 0;
  spec.switch_user = in->number("switch_user") != 0;
  spec.uid = static_cast<uid_t>(in->number("uid"));
  spec.gid = static_cast<gid_t>(in->number("gid"));
  for (const auto& group : in->all("group"))
    spec.groups.push_back(static_cast<gid_t>(std::strtoul(group.c_str(), nullptr, 10)));
  spec.nice = static_cast<int>(in->number("nice"));
  spec.open_files = in->number("open_files");
  spec.time_limit_us = in->number("time_limit_us");
  spec.grace_us = in->number("grace_us");
  spec.warn_signal = static_cast<int>(in->number("warn_signal"));
  spec.warn_before_us = in->number("warn_before_us");
  spec.warns_script = in->number("warns_script") != 0;
  spec.notice_signal = static_cast<int>(in->number("notice_signal"));
  spec.term_notice_us = in->number("term_notice_us");
  spec.may_be_preempted = in->number("may_be_preempted") != 0;
  spec.under_lease = in->number("under_lease") != 0;
  spec.scope = in->find("scope");
  spec.cgroups = read_cgroups(*in);
  spec.hosts = in->find("hosts");
  spec.hidden = in->all("hidden");
  spec.shown = in->all("shown");
  spec.pulse_us = in->number("pulse_us");
  spec.inherited = in->all("inherited");
  spec.accelerator_variables = in->all("accelerator_variable");
  spec.without_accelerators = in->all("without_accelerators");
  spec.is_lent = in->number("is_lent") != 0;
  spec.units = in->number("units");
  spec.units_per_node = in->number("units_per_node");
  spec.where = in->find("where");
  spec.disk_bytes_max = in->number("disk_bytes_max");
  spec.names_results = in->number("names_results") != 0;
  spec.results = in->all("result");
  spec.account_home = in->find("account_home");
  spec.isolation = RunIsolation::from(*in);
  spec.cards = RunCards::from(*in);
  spec.mounts = RunMounts::from(*in);
  spec.limits = RunLimits::from(*in);
  spec.misses = RunMisses::from(*in);
  return spec;
}

RunEnding ending_for(StopRequest request) {
  if (request == StopRequest::lease_out) return RunEnding::lease_out;
  if (request == StopRequest::disk_reserve) return RunEnding::disk_limit;
  return request == StopRequest::disk_limit ? RunEnding::disk_limit : RunEnding::stopped;
}

void add_reason(FieldText& out, const std::string& name, const StatedReason& reason) {
  out.add(name, reason.text());
  if (reason.has_code()) out.add(name + "_code", pack_reason(*reason.coded));
}

StatedReason reason_in(const FieldText& in, const std::string& name) {
  StatedReason reason;
  reason.sentence = std::string(in.find(name));
  reason.coded = unpack_reason(in.find(name + "_code"));
  add_code(reason);
  return reason;
}

std::string RunStatus::to_text() const {
  FieldText out;
  out.add("ending", static_cast<std::int64_t>(ending));
  out.add("code", code);
  out.add("signal", signal);
  out.add("elapsed_us", elapsed_us);
  out.add("cpu_us", cpu_us);
  out.add("memory_peak_kib", memory_peak_kib);
  out.add("started_ms", started_ms);
  out.add("ended_ms", ended_ms);
  add_reason(out, "reason", reason);
  out.add("where", where);
  out.add("nodes", nodes);
  out.add("noticed_ms", noticed_ms);
  out.add("killed_ms", killed_ms);
  out.add("suspended_us", suspended_us);
  out.add("software_changed_ms", software_changed_ms);
  out.add("has_all_misses", has_all_misses);
  out.add("unsettled", unsettled);
  return out.text();
}

std::optional<RunStatus> RunStatus::from_text(std::string text) {
  const auto in = FieldText::parse(std::move(text));
  if (!in || in->find("ending").empty()) return std::nullopt;
  RunStatus status;
  status.ending = static_cast<RunEnding>(in->number("ending"));
  status.code = static_cast<int>(in->number("code"));
  status.signal = static_cast<int>(in->number("signal"));
  status.elapsed_us = in->number("elapsed_us");
  status.cpu_us = in->number("cpu_us");
  status.memory_peak_kib = in->number("memory_peak_kib");
  status.started_ms = in->number("started_ms");
  status.ended_ms = in->number("ended_ms");
  status.reason = reason_in(*in, "reason");
  status.where = in->find("where");
  status.nodes = in->number("nodes");
  status.killed_ms = in->number("killed_ms");
  status.noticed_ms = in->number("noticed_ms");
  status.suspended_us = in->number("suspended_us");
  status.software_changed_ms = in->number("software_changed_ms");
  status.has_all_misses = in->number("has_all_misses") != 0;
  status.unsettled = in->number("unsettled") != 0;
  return status;
}

}  // namespace hansa
