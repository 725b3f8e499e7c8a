// What the web page needs of a daemon beyond ApiHandler. The functions may block: they are called in the background.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/api.hpp"
#include "src/base/text/region_titles.hpp"
#include "src/site/history/question.hpp"

namespace hansa {

class FrontPage;

// A session that was ended before its time.
struct SignOut {
  std::string session_hash;
  std::string user_hash;
  WallTime until;
};

struct PageAccess {
  std::map<std::string_view, std::string_view> files;  // by path: "/", "/app.js"
  std::string title;
  std::string session_key;  // a secret that outlasts the daemon; empty: sessions end with it
  std::function<Result<std::string>(std::string script)> read_script;  // parses a script to JSON
  std::function<Result<JobPayload>(const Caller&, const JobName&)> source_of;
  std::function<std::vector<NamedOption>(const JobRequest&, const JobPayload&)> options_of;  // for resubmitting
  std::function<std::vector<LoadSample>()> load;
  // Reads the audit log from its end; see audit::read_backwards().
  std::function<Status(std::uint64_t before, const std::function<bool(std::uint64_t, std::string_view)>&)> read_audit;
  std::shared_ptr<FrontPage> front;  // null: the front page is turned off
  bool faces_public = false;         // callers without a token learn nothing of peers, budgets or faults
  std::string sign_outs_file = {};   // empty: sign-outs are kept in memory only
  std::function<void(const SignOut&)> on_sign_out = [](const SignOut&) {};
  std::string apps_domain = {};
  RegionTitles region_titles = {};
  std::function<std::optional<RunKey>(const JobName&)> run_of = {};  // a job's latest run; never blocks
  std::function<Result<std::string>(const history::Question&)> capacity_report = {};
  std::function<std::string(bool with_money)> capacity_metrics = [](bool) { return std::string(); };  // never blocks
};

}  // namespace hansa
