#include "src/gateway/jobs/home_provisions.hpp"

#include <algorithm>
#include <cctype>
#include <map>
#include <set>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/platform_user.hpp"
#include "hansa/types/site_abilities.hpp"
#include "src/api/job_options/script_paths.hpp"
#include "src/api/job_options/shell_words.hpp"
#include "src/base/text/locale_name.hpp"

namespace hansa::gateway {
namespace {

constexpr std::size_t settings_max = 64;
constexpr std::string_view locale_variables =
    " LANG LC_ALL LC_ADDRESS LC_COLLATE LC_CTYPE LC_IDENTIFICATION LC_MEASUREMENT LC_MESSAGES LC_MONETARY LC_NAME"
    " LC_NUMERIC LC_PAPER LC_TELEPHONE LC_TIME ";

std::string shell_text_of(const JobPayload& payload) {
  auto text = payload.script + "\n" + payload.passed_through.setup.value_or("") + "\n";
  for (const auto& variant : payload.variants) text.append(variant.script).append("\n");
  for (const auto& argument : payload.arguments) text.append(argument).append(" ");
  return text;
}

// An image has its own zone, locales and system files, at the job's own site too.
bool always_runs_in_image(const JobRequest& request) {
  const auto has_image = [&](const std::string& model) {
    const auto is_it = [&](const Volume& each) { return each.kind == VolumeKind::image && each.model == model; };
    return std::ranges::any_of(request.volumes, is_it);
  };
  const auto& models = request.resources.models;
  return has_image("") || (!models.empty() && std::ranges::all_of(models, has_image));
}

// TZ may be a name, a path, or either of them after a colon.
std::string zone_named_by(std::string value) {
  if (value.starts_with(':')) value.erase(0, 1);
  return value.starts_with(zones_folder) ? value.substr(std::string_view(zones_folder).size()) : value;
}

bool could_name_locale(const std::string& name) {
  const auto is_allowed = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_' || c == '.' || c == '@'; };
  return name.size() <= 64 && std::ranges::all_of(name, is_allowed);
}

class JobProvisions {
 public:
  JobProvisions(const Provider& home, JobForm& form, const std::string& text) : home_(home), form_(form) {
    send_zone_along();
    add_variables(variables_);
    for (const auto& variant : form.payload.variants) add_variables(variant.environment);
    for (const auto& [name, value] : client::assignments_in(text)) add_variables({{name, value}});
    add_system_files();
  }

  // The files come last, because a user is told only the first provision that a host lacks.
  std::vector<std::string> list() const {
    std::vector all(settings_.begin(), settings_.end());
    all.insert(all.end(), files_.begin(), files_.end());
    all.resize(std::min(all.size(), provisions_max));
    return all;
  }

  // An older host takes TZ, and its wrapper warns if it lacks the zone's file. It would miss the others in silence.
  bool needs_checking_host() const {
    const auto is_locale = [](const std::string& each) { return each.starts_with(locale_prefix); };
    return !files_.empty() || std::ranges::any_of(settings_, is_locale) ||
           settings_.contains(std::string(zone_prefix) + unnamed_zone);
  }

  // For hosts that run the job without having checked, and for nodes that differ from their daemon's machine.
  void let_wrapper_check_zones() {
    for (const auto& each : settings_) {
      const auto name = each.substr(each.find(':') + 1);
      if (!each.starts_with(zone_prefix) || name == unnamed_zone) continue;
      auto line = std::string("the time zone ").append(name).append("\t").append(zones_folder);
      line.append(name).append("\n");
      if (auto& lines = variables_[system_files_variable]; !lines.contains(line)) lines += line;
    }
  }

 private:
  bool is_at_home(const std::string& provision) const { return home_.first_lacking({provision}).empty(); }

  void send_zone_along() {
    const auto own = variables_.find("TZ");
    if (own != variables_.end() && zone_named_by(own->second) != "/etc/localtime") return;
    const auto zone = home_.time_zone();
    if (zone == unnamed_zone) return void(settings_.insert(zone_prefix + zone));
    form_.payload.passed_through.zone_implied = own == variables_.end();
    variables_["TZ"] = zone;
  }

  void add_variables(const std::map<std::string, std::string>& variables) {
    const auto all = variables_.find("LC_ALL");
    const bool has_all = all != variables_.end() && !all->second.empty();
    for (const auto& [name, value] : variables) {
      if (name == "TZ") add_zone(zone_named_by(value));
      if (has_all ? name == "LC_ALL" : client::is_among(name, locale_variables)) add_locale(normal_locale_name(value));
    }
  }

  // UTC and rules such as "CST-8" need no file. TZDIR and LOCPATH name files that the job brings or needs by path.
  void add_zone(const std::string& name) {
    const bool needs_file = !client::is_among(name, " UTC Etc/UTC GMT ") && !variables_.contains("TZDIR");
    if (!name.empty() && needs_file && is_at_home(zone_prefix + name)) settings_.insert(zone_prefix + name);
  }

  void add_locale(const std::string& name) {
    if (name.empty() || client::is_among(name, " C POSIX C.utf8 ") || variables_.contains("LOCPATH")) return;
    if (is_at_home(locale_prefix + name)) {
      settings_.insert(locale_prefix + name);
    } else if (!is_from_afar_ && could_name_locale(name) && settings_.size() < settings_max) {
      settings_.insert(no_locale_prefix + name);
    }
  }

  bool is_brought(const std::string& path) const {
    const auto covers = [&](const std::string& folder) { return !folder.empty() && path_is_within(path, folder); };
    return std::ranges::any_of(form_.request.volumes, covers, &Volume::mount) ||
           std::ranges::any_of(form_.request.home->mounts, covers, &Mount::path);
  }

  // A run that was watched on a laptop read that machine's files, which this site may lack too.
  void add_system_files() {
    const auto listed = variables_.find(system_files_variable);
    if (listed == variables_.end()) return;
    for (const auto& line : split(listed->second, '\n')) {
      const auto path = line.substr(line.find('\t') + 1);
      if (!path.starts_with("/usr/") || path.starts_with(zones_folder) || is_brought(path)) continue;
      if (files_.size() < provisions_max && (!is_from_afar_ || is_at_home(path_prefix + path)))
        files_.push_back(path_prefix + path);
    }
  }

  const Provider& home_;
  JobForm& form_;
  std::map<std::string, std::string>& variables_ = form_.payload.environment;
  const bool is_from_afar_ = form_.request.home->is_remote || is_platform_user(form_.request.user);
  std::set<std::string> settings_;  // zones and locales
  std::vector<std::string> files_;
};

// A variable such as ASE_ESPRESSO_COMMAND may hold the srun line.
bool would_get_ranks(const JobForm& form, std::string text) {
  const auto& passed = form.payload.passed_through;
  for (const auto& [name, value] : form.payload.environment) {
    if (value == "srun" || value.starts_with("srun ")) text.append("\n").append(value);
  }
  if (passed.calls_srun) text += "\nsrun";
  const auto& resources = form.request.resources;
  return client::leaves_ranks_to_default(text,
                                         passed.count("ntasks") > 1 || resources.nodes > 1 || resources.pflops > 0);
}

// A guest of its own site has a sandbox there, whose srun gives no ranks.
void settle_ranks(const std::string& plugin, const std::string& text, JobForm& form) {
  const bool is_guest = is_platform_user(form.request.user) || form.request.home->family_only;
  if (plugin.empty() || is_guest || !would_get_ranks(form, text)) return;
  form.needs.pmi = true;
  form.payload.passed_through.mpi = plugin;
  form.request.wishes.host_labels.push_back(mpi_prefix + plugin);
}

}  // namespace

void settle_provisions(const SiteName& site, const Provider& home, bool needs_evidence, JobForm& form) {
  auto& wishes = form.request.wishes;
  const auto text = shell_text_of(form.payload);
  const bool is_strict = needs_evidence && !form.request.home->is_remote && !is_platform_user(form.request.user);
  const bool is_sent_away = !wishes.sites.empty() && std::ranges::count(wishes.sites, site) == 0;
  const bool is_overruled = !needs_evidence && (form.needs.travel == TravelWish::always || is_sent_away);
  if (!is_overruled) settle_ranks(home.mpi_default(), text, form);
  if (always_runs_in_image(form.request)) return;
  JobProvisions provisions(home, form, text);
  provisions.let_wrapper_check_zones();
  if (is_overruled) return;
  (is_strict ? wishes.provisions : form.needs.provisions) = provisions.list();
  if (is_strict && provisions.needs_checking_host() && wishes.sites.empty())
    wishes.host_labels.emplace_back(checks_provisions_label);
}

}  // namespace hansa::gateway
