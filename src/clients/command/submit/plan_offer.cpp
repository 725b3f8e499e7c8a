#include "src/clients/command/submit/plan_offer.hpp"

#include <unistd.h>

#include <algorithm>

#include "hansa/types/translation.hpp"
#include "src/clients/command/shared/terminal.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/clients/command/text/table.hpp"
#include "src/files/files.hpp"

namespace hansa::client {
namespace {

std::vector<Cell> plan_row(const std::string& path, const FilesBelow& size, const std::string& how,
                           const std::string& why) {
  const std::string more = size.is_whole ? "" : "> ";
  const auto real = real_path(path);
  return {staging::shown_path(real == path ? path : path + " -> " + real, 8'192),
          Cell::number(more + format_bytes(static_cast<double>(size.bytes))),
          Cell::number(more + std::to_string(size.files)), how, why};
}

Status write_plan(const Project& project, const std::vector<ProposedMount>& mounts) {
  std::vector<MountForm> added, agreed;
  for (auto each : mounts) {
    each.mount.has_consent = false;
    if (each.is_new && std::ranges::count(project.file().mounts, each.mount) == 0) added.push_back(each.mount);
    if (each.mount.dataset.empty()) agreed.push_back(each.mount);
  }
  const auto written = add_to_project_file(project.file(), added);
  return written ? project.record_consent(agreed) : written;
}

}  // namespace

void print_plan(const ProjectPlan& plan, const std::string& folder, bool coloured) {
  Table table{.header = {N_("PATH"), N_("SIZE"), N_("FILES"), N_("GOES ALONG"), N_("BECAUSE THE JOB")}, .rows = {}};
  for (const auto& each : plan.mounts)
    table.rows.push_back(plan_row(each.mount.source + each.mount.dataset, each.size,
                                  each.mount.writable ? tr("writable") : tr("read-only"), each.why));
  for (const auto& part : plan.environment)
    table.rows.push_back(plan_row(part.folder, files_below(part.folder, filter_of(part, folder)), tr("unasked"),
                                  tr("uses it for Python")));
  if (!table.rows.empty()) print(table.text(coloured) + "\n");
  for (const auto& text : plan.obstacles) print(tr("the job still stays at home: it {}\n", text));
  if (plan.needs_apptainer) print(tr("the job goes only to hosts where Apptainer works\n"));
  std::string programs;
  for (const auto& name : plan.host_programs)
    programs.append(programs.empty() ? "" : ", ").append(staging::shown_path(name));
  if (!programs.empty()) print(tr("a host must have these programs: {}\n", programs));
}

bool agrees_at_terminal(const std::string& question) {
  if (::isatty(STDIN_FILENO) == 0) return false;
  print(question);
  flush_output();
  return reads_yes();
}

Result<bool> offer_mounts(const Project& project, const std::vector<ProposedMount>& mounts, bool agrees) {
  if (mounts.empty()) return true;
  if (!agrees && !agrees_at_terminal(tr("let your jobs, in any project, send these files to other sites? [y/N] ")))
    return false;
  if (auto written = write_plan(project, mounts); !written) return written.error();
  print(tr("{} is ready, and your consent is recorded\n", staging::shown_path(project.file().path())));
  return true;
}

}  // namespace hansa::client
