#include "src/api/json/travel_wish.hpp"

#include <algorithm>
#include <utility>

#include "hansa/types/modules.hpp"
#include "hansa/types/mount_path.hpp"
#include "hansa/types/platform_user.hpp"
#include "hansa/types/site_abilities.hpp"
#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/json/secret_variables.hpp"
#include "src/api/json/usual_programs.hpp"

namespace hansa::gateway {
namespace {

bool asks_to_travel(const JobForm& form, const SiteName& site) {
  const auto& wishes = form.request.wishes;
  const bool names_files =
      (!form.payload.inputs.empty() && !form.request.home->has_folder()) || !form.payload.outputs.empty();
  return form.needs.travel == TravelWish::always || names_files ||
         std::ranges::find(wishes.excluded, site) != wishes.excluded.end() ||
         std::ranges::any_of(wishes.sites, [&](const SiteName& named) { return named != site; });
}

std::string finding_of(const JobForm& form) {
  const auto ties = form.remarks.value_or(JobRemarks()).ties;
  if (form.request.home->has_folder() && form.request.home->folder_stays && !ties.obstacle.empty())
    return "has a folder that " + ties.obstacle;
  if (const auto secret = form.request.home->options->secret_named; !secret.empty())
    return tr("names the secret {} (to send it, {})", secret, how_to_send_secrets(secret));
  return ties.need.empty() ? "needs this site" : ties.need;
}

// Keeps a job at this site if its script activates an environment that is not sent with it. Skips a job for which an
// older `hansa` has listed the paths that a host must have.
void keep_near_environment(const std::string& script, JobForm& form) {
  constexpr std::size_t shown_bytes_max = 200;
  auto& needs = form.needs;
  if (needs.travel == TravelWish::always || !needs.paths.empty()) return;
  if (std::ranges::count(form.request.volumes, VolumeKind::environment, &Volume::kind) > 0) return;
  const auto command = environment_chosen_by(script);
  if (command.empty()) return;
  needs.home = needs.strict = true;
  auto& need = (form.remarks ? *form.remarks : form.remarks.emplace()).ties.need;
  if (need.empty()) need = tr("uses {}", "'" + shown_as_utf8(cut_to_bytes(command, shown_bytes_max)) + "'");
}

// Skips a job in a container image: the modules and environments that it loads are inside the image.
void read_software_of(JobForm& form, bool are_modules_listed) {
  const auto& payload = form.payload;
  if (payload.variants.empty() && std::ranges::count(form.request.volumes, VolumeKind::image, &Volume::kind) > 0)
    return;
  const auto read = [&](const std::string& text) {
    keep_near_environment(text, form);
    if (script_calls_apptainer(text)) form.needs.host_labels.emplace_back(apptainer_label);
    if (are_modules_listed) return;
    for (const auto& name : modules_loaded_by(text)) add_module(name, form.needs.modules);
  };
  read(payload.script);
  for (const auto& variant : payload.variants) read(variant.script);
  if (payload.script.empty() && payload.arguments.size() > 2 && payload.arguments[0].ends_with("sh") &&
      payload.arguments[1].starts_with('-'))
    read(payload.arguments.back());
}

// `--travel always` also overrides a job's needs, so the message suggests it only for a job that has none.
std::string need_without_request(const std::string& need, const ScriptNeeds& needs) {
  const std::string text = "does not ask to travel, which the operator requires";
  if (!need.empty()) return with_last_need(need, text);
  return needs.home || !needs.paths.empty() ? text : text + " (to ask, add the line #HANSA --travel always)";
}

}  // namespace

void settle_software(bool are_listed, JobForm& form) {
  auto& modules = form.needs.modules;
  for (const auto& name : std::exchange(modules, {})) add_module(name, modules);
  // The needs that a platform user's `hansa` listed were discarded, since they describe another machine.
  if (!are_listed || is_platform_user(form.request.user)) read_software_of(form, are_listed);
  if (modules.empty()) return;
  auto& need = (form.remarks ? *form.remarks : form.remarks.emplace()).ties.need;
  if (need.empty() || !are_listed) need = with_modules(need, modules);
}

void settle_programs(bool needs_evidence, JobForm& form) {
  auto& wishes = form.request.wishes;
  auto& needs = form.needs;
  const bool is_strict = needs_evidence && !form.request.home->is_remote && !is_platform_user(form.request.user);
  if (!is_strict || needs.travel == TravelWish::always) needs.lacks_evidence = false;
  // As in releases up to 0.4.0, a job with `--travel always` or named sites travels whatever programs it calls.
  if (!needs_evidence && (needs.travel == TravelWish::always || !wishes.sites.empty())) return;
  wishes.programs = needs.programs;
  if (is_strict && !std::ranges::all_of(wishes.programs, is_extra_utility) && wishes.sites.empty())
    wishes.host_labels.emplace_back(lists_programs_label);
}

void settle_travel(const SiteName& site, bool on_request, JobForm& form) {
  auto& request = form.request;
  auto& needs = form.needs;
  if (on_request && needs.travel != TravelWish::never && !asks_to_travel(form, site)) {
    needs.travel = TravelWish::never;
    auto remarks = form.remarks.value_or(JobRemarks());
    remarks.ties.need = need_without_request(remarks.ties.need, needs);
    form.remarks = std::move(remarks);
  }
  if (needs.travel == TravelWish::never) needs.home = needs.strict = true;
  if (needs.strict) needs.finding = finding_of(form);
  // Only these two labels are required of a host. The job does without its other labels if no host has them.
  for (const auto* label : {apptainer_label, makes_links_label}) {
    if (needs.travel != TravelWish::always && std::ranges::count(needs.host_labels, label) > 0)
      request.wishes.host_labels.emplace_back(label);
  }
  if (request.home->folder_travels() && request.wishes.sites.empty())
    request.wishes.host_labels.emplace_back(merges_label);
  if (std::ranges::count(request.volumes, VolumeKind::environment, &Volume::kind) > 0)
    needs.host_labels.emplace_back(mounts_environments_label);
}

}  // namespace hansa::gateway
