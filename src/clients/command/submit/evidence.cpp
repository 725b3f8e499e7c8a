#include "src/clients/command/submit/evidence.hpp"

#include <algorithm>
#include <filesystem>

#include "hansa/types/utf8.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/files/chunk.hpp"
#include "src/files/files.hpp"

namespace hansa::client {
namespace {

constexpr std::size_t evidence_bytes_max = 64U << 20;

std::set<std::string> names_in_record(const nlohmann::json& record, const char* field) {
  std::set<std::string> names;
  for (const auto& name : list_of(record, field)) {
    if (name.is_string()) names.insert(name.get<std::string>());
  }
  return names;
}

RunEvidence run_of_record(const nlohmann::json& record) {
  RunEvidence run;
  run.job_hash = text_of(record, "job_hash");
  run.further_programs = names_in_record(record, "further_programs");
  run.unused_programs = names_in_record(record, "unused_programs");
  run.ended_s = static_cast<std::int64_t>(std::clamp(number_of(record, "ended_s"), 0.0, 1e12));
  run.paths_in_variables = names_in_record(record, "paths_in_variables");
  run.missing_paths = names_in_record(record, "missing_paths");
  run.folder = text_of(record, "folder");
  run.program_files = names_in_record(record, "program_files");
  run.named_paths = names_in_record(record, "named_paths");
  run.shared_files = names_in_record(record, "shared_files");
  run.scratch_folders = names_in_record(record, "scratch_folders");
  for (const auto& file : list_of(record, "binary_files"))
    run.binary_files.emplace(text_of(file, "path"), text_of(file, "stamp"));
  for (const auto& file : list_of(record, "system_files"))
    run.system_files.emplace(text_of(file, "of"), text_of(file, "path"));
  for (const auto& use : list_of(record, "uses"))
    run.findings.push_back({.path = text_of(use, "path"),
                            .access = flag_of(use, "is_written") ? PathAccess::written : PathAccess::read,
                            .is_watched = true,
                            .is_too_large = flag_of(use, "is_too_large"),
                            .is_scratch = flag_of(use, "is_scratch")});
  return run;
}

nlohmann::json record_of_run(const RunEvidence& run) {
  nlohmann::json record{{"job_hash", run.job_hash},
                        {"further_programs", run.further_programs},
                        {"unused_programs", run.unused_programs},
                        {"ended_s", run.ended_s},
                        {"paths_in_variables", run.paths_in_variables},
                        {"missing_paths", run.missing_paths},
                        {"scratch_folders", run.scratch_folders},
                        {"folder", run.folder},
                        {"program_files", run.program_files},
                        {"named_paths", run.named_paths},
                        {"shared_files", run.shared_files}};
  for (const auto& [whole, path] : run.system_files) record["system_files"].push_back({{"of", whole}, {"path", path}});
  for (const auto& [path, stamp] : run.binary_files)
    record["binary_files"].push_back({{"path", path}, {"stamp", stamp}});
  // A path that is not UTF-8 can't be stored or mounted. It is stored as empty, which keeps the job at home.
  for (const auto& use : run.findings)
    record["uses"].push_back({{"path", is_utf8(use.path) ? use.path : ""},
                              {"is_written", use.access == PathAccess::written},
                              {"is_too_large", use.is_too_large},
                              {"is_scratch", use.is_scratch}});
  return record;
}

}  // namespace

Evidence Evidence::of(const Project& project) {
  const auto text = staging::read_file(project.evidence_path(), evidence_bytes_max);
  auto evidence = text ? of_text(*text) : Evidence();
  evidence.path = project.evidence_path();
  return evidence;
}

Evidence Evidence::of_text(const std::string& text) {
  const auto record = nlohmann::json::parse(text_of_file(text), nullptr, false);
  const auto of_programs = object_of(record, "programs"), of_scripts = object_of(record, "scripts");
  Evidence evidence;
  evidence.project_folder = text_of(record, "project");
  evidence.stands_alone = flag_of(record, "stands_alone");
  evidence.is_prepared = flag_of(record, "is_prepared");
  for (const auto& each : of_programs.items()) evidence.programs[each.key()] = run_of_record(each.value());
  for (const auto& each : of_scripts.items()) evidence.scripts[each.key()] = run_of_record(each.value());
  const auto of_jobs = object_of(record, "jobs");
  for (const auto& each : of_jobs.items()) evidence.jobs[each.key()] = run_of_record(each.value());
  return evidence;
}

Status Evidence::record(const Project& project) const {
  nlohmann::json whole{
      {"project", project.file().folder}, {"is_prepared", is_prepared}, {"stands_alone", stands_alone}};
  for (const auto& [name, run] : programs) whole["programs"][name] = record_of_run(run);
  for (const auto& [key, run] : scripts) whole["scripts"][key] = record_of_run(run);
  for (const auto& [hash, run] : jobs) whole["jobs"][hash] = record_of_run(run);
  return write_record(project.evidence_path(), whole.dump(2, ' ', false, nlohmann::json::error_handler_t::replace));
}

const RunEvidence* Evidence::run_of(const Work& work) const {
  if (scripts.empty() && jobs.empty()) return nullptr;
  if (const auto job = jobs.find(job_hash(work)); job != jobs.end()) return &job->second;
  const auto script = scripts.find(script_key(work));
  return script == scripts.end() ? nullptr : &script->second;
}

std::string stamp_of_file(const std::string& path) {
  std::error_code error;
  return std::to_string(std::filesystem::file_size(path, error)) + " " +
         std::to_string(std::filesystem::last_write_time(path, error).time_since_epoch().count());
}

std::string job_hash(const Work& work) {
  auto text = work.script;
  for (const auto& argument : work.arguments) text.append(1, '\0').append(argument);
  return to_hex(staging::chunk_hash(text));
}

std::string script_key(const Work& work) {
  std::error_code error;
  return std::filesystem::is_regular_file(work.source, error) ? shown_as_utf8(real_path(work.source)) : job_hash(work);
}

}  // namespace hansa::client
