#include "src/gateway/apps/waiting_page.hpp"

#include <fmt/format.h>

#include <chrono>
#include <nlohmann/json.hpp>
#include <sstream>

#include "messages/sessions.hpp"

namespace hansa::gateway {
namespace {

// The colours are those of the page's styles/base.css, which this origin can't load.
constexpr const char* waiting_styles =
    ":root{color-scheme:light dark;font:14.5px/1.55 system-ui,sans-serif;background:light-dark(#f3f5f9,#0e141d)}"
    "main{max-width:34rem;margin:15vh auto;padding:1rem 1.5rem;border-radius:10px;background:light-dark(#fff,#171f2b)}"
    "h1{font-size:1.3rem}";

std::string as_html(std::string_view text) {
  std::string html;
  for (const char c : text) html += c == '<' ? "&lt;" : c == '&' ? "&amp;" : std::string(1, c);
  return html;
}

nlohmann::json machine_with_job(const std::string& job, std::string_view machines) {
  const auto answer = nlohmann::json::parse(machines, nullptr, false);
  for (const auto& machine : answer.contains("machines") ? answer["machines"] : nlohmann::json::array()) {
    if (machine["job"].is_object() && machine["job"]["id"] == job && machine["stops_at"].is_string()) return machine;
  }
  return {};
}

}  // namespace

HttpResponse waiting_page(const std::string& job, std::string_view machines, WallTime now) {
  const auto machine = machine_with_job(job, machines);
  Reason news = ReasonCode::app_starting;
  if (!machine.is_null()) {
    std::chrono::sys_time<std::chrono::milliseconds> stop;
    std::istringstream(machine["stops_at"].get<std::string>()) >> std::chrono::parse("%FT%T", stop);
    const auto left_ms = std::max<std::int64_t>(0, stop.time_since_epoch().count() - now.unix_ms);
    news = {ReasonCode::app_of_machine_starting, {{"left_min", left_ms / 60'000}}};
  }
  return {.status = 503,
          .content_type = "text/html; charset=utf-8",
          .headers = "Refresh: 2\r\nContent-Security-Policy: default-src 'none'; style-src 'unsafe-inline'\r\n",
          .body = fmt::format(
              R"(<!doctype html><html lang="en"><meta name="viewport" content="width=device-width">)"
              R"(<title>{0}</title><style>{1}</style><main><h1>{0}</h1><p>{2}</p><p lang="zh">{3}</p></main>)",
              as_html(machine.is_null() ? job : machine["name"].get<std::string>()), waiting_styles,
              as_html(hansa::to_text(news)), as_html(hansa::to_text(news, Language::zh)))};
}

}  // namespace hansa::gateway
