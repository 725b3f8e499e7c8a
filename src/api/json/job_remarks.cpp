#include "src/api/json/job_remarks.hpp"

#include <algorithm>

#include "hansa/types/modules.hpp"
#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/json/json_fields.hpp"
#include "src/api/json/secret_variables.hpp"

namespace hansa::gateway {
namespace {

constexpr std::size_t remarks_max = 16;
constexpr std::size_t remark_bytes_max = 1'024;

const FormField<JobRemarks> remark_fields[] = {
    {"lines", [](const json& v, JobRemarks& r) { return read_texts(v, r.lines, long_text_bytes_max); }},
    {"need", [](const json& v, JobRemarks& r) { return read_text(v, r.ties.need, long_text_bytes_max); }},
    {"obstacle", [](const json& v, JobRemarks& r) { return read_text(v, r.ties.obstacle, long_text_bytes_max); }},
};

// A remark that is too long or malformed is cut, because no submission should fail over a remark.
std::string remark_line(std::string text) {
  text = cut_to_bytes(text, std::min(remark_bytes_max, utf8_length(text)));
  std::replace_if(
      text.begin(), text.end(), [](unsigned char c) { return c < 0x20 || c == 0x7f; }, ' ');
  return text;
}

std::string list_of_names(const std::vector<std::string>& names) {
  std::string list;
  for (const auto& name : names) list += (list.empty() ? "" : ", ") + name;
  return list;
}

bool is_home_only(const JobRequest& request, const SiteName& origin) {
  return request.wishes.sites.size() == 1 && request.wishes.sites.front() == origin;
}

}  // namespace

FolderVerdict verdict_on(const JobRequest& request, const SiteName& origin) {
  const auto& home = *request.home;
  return {.travels = home.folder_travels() || !home.has_folder(),
          .in_place = home.in_place,
          .home_only = is_home_only(request, origin),
          .needs_met = home.options->needs_met};
}

std::string with_last_need(const std::string& need, const std::string& last) {
  return need.empty() ? last : tr("{}, and {}", need, last);
}

std::string with_modules(const std::string& need, const std::vector<std::string>& modules) {
  if (modules.empty()) return need;
  if (std::ranges::count(modules, unknown_module) > 0)
    return with_last_need(need, tr("loads modules that it does not name plainly"));
  return with_last_need(need, tr("loads modules that a host must announce ({})", list_of_names(modules)));
}

std::string folder_remark(const FolderVerdict& verdict, const HomeTies& ties) {
  if (!verdict.travels) {
    const auto why = ties.obstacle.empty() ? tr("does not travel") : ties.obstacle;
    if (verdict.home_only && verdict.in_place)
      return tr("the job stays at home, at this site: its folder {}", why) +
             tr("; submit from a folder that holds only the job's files");
    return tr("the job starts without its files, and only its output comes back: its folder {}", why);
  }
  if (ties.need.empty()) return {};
  if (verdict.home_only) return tr("the job stays at home, at this site: it {}", ties.need);
  if (verdict.needs_met) return tr("the job {}: it runs only at sites that can provide this", ties.need);
  return tr("the job {}: it may run at a site that lacks this", ties.need);
}

Reason read_remarks(const json& value, JobRemarks& into) {
  return read_form(value, into, remark_fields);
}

void keep_remarks(const JobRemarks& remarks, JobRequest& request) {
  auto kept = *request.home->options;
  for (std::size_t i = 0; i < std::min(remarks.lines.size(), remarks_max); ++i) {
    auto line = remark_line(remarks.lines[i]);
    if (!line.empty() && std::ranges::count(request.home->options->remarks, line) == 0)
      kept.remarks.push_back(std::move(line));
  }
  if (request.home->folder_travels() || !request.home->has_folder()) {
    kept.need = remark_line(remarks.ties.need);
  } else {
    kept.obstacle = remark_line(remarks.ties.obstacle);
  }
  if (kept != *request.home->options) request.home.edit().options = std::move(kept);
}

void remark_on_secrets_sent(const std::vector<std::string>& names, JobRequest& request) {
  request.home.edit().options.edit().secrets_sent = remark_line(list_of_names(names));
}

void remark_on_secret_named(const std::string& name, JobRequest& request) {
  request.home.edit().options.edit().secret_named = remark_line(name);
}

std::string secrets_warning(const JobRequest& request, const SiteName& origin) {
  const bool stays = is_home_only(request, origin);
  if (const auto& name = request.home->options->secret_named; !name.empty()) {
    if (stays)
      return tr("the job stays at home, because it names the secret {}. To let both travel, {}", name,
                how_to_send_secrets(name));
    return tr("the job names the secret {}, which no other site gets. To send it, {}", name, how_to_send_secrets(name));
  }
  const auto& sent = request.home->options->secrets_sent;
  if (sent.empty() || stays) return {};
  return tr("any site that runs the job can read {}: unset what is secret before you submit", sent);
}

std::vector<std::string> remarks_of(const JobRequest& request, const SiteName& origin) {
  const auto& home = *request.home;
  const auto& kept = *home.options;
  auto remarks = kept.remarks;
  if (!kept.need.empty() || !kept.obstacle.empty())
    remarks.push_back(folder_remark(verdict_on(request, origin), {kept.need, kept.obstacle}));
  if (auto warning = secrets_warning(request, origin); !warning.empty()) remarks.push_back(std::move(warning));
  if (!home.withheld.empty())
    remarks.push_back(tr("secret variables that stay at this site: {}", list_of_names(home.withheld)));
  return remarks;
}

}  // namespace hansa::gateway
