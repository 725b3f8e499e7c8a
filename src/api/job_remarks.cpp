#include "src/api/job_remarks.hpp"

#include <algorithm>
#include <sstream>

#include "hansa/types/translation.hpp"
#include "hansa/types/utf8.hpp"
#include "src/api/json_fields.hpp"

namespace hansa::gateway {
namespace {

constexpr std::size_t remarks_max = 16;
constexpr std::size_t remark_bytes_max = 1'024;

const FormField<JobRemarks> remark_fields[] = {
    {"lines", [](const json& v, JobRemarks& r) { return read_texts(v, r.lines, long_text_bytes_max); }},
    {"need", [](const json& v, JobRemarks& r) { return read_text(v, r.ties.need, long_text_bytes_max); }},
    {"obstacle", [](const json& v, JobRemarks& r) { return read_text(v, r.ties.obstacle, long_text_bytes_max); }},
};

// Cut, never refused: no job fails for a remark.
std::string remark_line(const std::string& name, std::string text) {
  text.resize(utf8_length(std::string_view(text).substr(0, remark_bytes_max)));
  std::replace_if(
      text.begin(), text.end(), [](unsigned char c) { return c < 0x20 || c == 0x7f; }, ' ');
  return text.empty() ? "" : name + "=" + text + "\n";
}

}  // namespace

std::string folder_remark(const FolderVerdict& verdict, const HomeTies& ties) {
  if (!verdict.travels) {
    const auto why = ties.obstacle.empty() ? tr("does not travel") : ties.obstacle;
    if (verdict.home_only && verdict.in_place) return tr("the job stays at home, at this site: its folder {}", why);
    return tr("the job starts without its files, and only its output comes back: its folder {}", why);
  }
  if (ties.need.empty()) return {};
  if (verdict.home_only) return tr("the job stays at home, at this site: it {}", ties.need);
  return tr("the job {}: it may run at a site that lacks this", ties.need);
}

Reason read_remarks(const json& value, JobRemarks& into) {
  return read_form(value, into, remark_fields);
}

void keep_remarks(const JobRemarks& remarks, JobRequest& request) {
  std::string lines;
  for (std::size_t i = 0; i < std::min(remarks.lines.size(), remarks_max); ++i)
    lines += remark_line("remark", remarks.lines[i]);
  if (request.home->folder_travels()) {
    lines += remark_line("remark-need", remarks.ties.need);
  } else if (request.home->has_folder()) {
    lines += remark_line("remark-obstacle", remarks.ties.obstacle);
  }
  if (!lines.empty()) request.home.edit().options += lines;
}

bool is_remark(std::string_view option_name) {
  return option_name.starts_with("remark");
}

std::vector<std::string> remarks_of(const JobRequest& request, const SiteName& origin) {
  const auto& home = *request.home;
  if (home.options.find("remark") == std::string::npos) return {};
  const FolderVerdict verdict{.travels = home.folder_travels(),
                              .in_place = home.in_place,
                              .home_only = request.wishes.sites.size() == 1 && request.wishes.sites.front() == origin};
  std::vector<std::string> remarks;
  std::istringstream options(home.options);
  for (std::string name, value; std::getline(options, name, '=') && std::getline(options, value);) {
    if (name == "remark") remarks.push_back(value);
    if (name == "remark-need") remarks.push_back(folder_remark(verdict, {.need = value, .obstacle = ""}));
    if (name == "remark-obstacle") remarks.push_back(folder_remark(verdict, {.need = "", .obstacle = value}));
  }
  return remarks;
}

}  // namespace hansa::gateway
