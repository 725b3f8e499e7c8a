#include "src/site/requests/failed_invariants.hpp"

#include <algorithm>
#include <fstream>
#include <map>
#include <sstream>
#include <string_view>
#include <vector>

namespace hansa {
namespace {

constexpr std::int64_t day_s = 86'400;
constexpr const char* no_job = "-";

constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";  // some editors put it first

struct Failure {
  std::int64_t at_s = 0;
  std::string version, job, rule;
};

std::optional<Failure> parse(const std::string& line) {
  std::istringstream words(line.substr(line.starts_with(byte_order_mark) ? byte_order_mark.size() : 0));
  Failure failure;
  if (!(words >> failure.at_s >> failure.version >> failure.job >> std::ws)) return std::nullopt;
  std::getline(words, failure.rule);
  if (!failure.rule.empty() && failure.rule.back() == '\r') failure.rule.pop_back();
  return failure;
}

}  // namespace

Status FailedInvariants::add(WallTime at, const std::string& job, const std::string& rule) const {
  std::ofstream file(path_, std::ios::app);
  file << at.unix_ms / 1000 << ' ' << version_ << ' ' << (job.empty() ? no_job : job) << ' ' << rule << '\n';
  file.close();
  if (file) return success();
  return internal_error("can't write " + path_ + ": the next start does not know that this invariant failed");
}

std::optional<std::string> FailedInvariants::problem() const {
  std::ifstream file(path_);
  std::map<std::string, std::vector<Failure>> recent;  // by rule
  for (std::string line; std::getline(file, line);) {
    const auto failure = parse(line);
    if (!failure || failure->version != version_) continue;
    auto& before = recent[failure->rule];
    std::erase_if(before, [&](const Failure& one) { return failure->at_s - one.at_s >= day_s; });
    const bool same_job =
        std::any_of(before.begin(), before.end(), [&](const Failure& one) { return one.job == failure->job; });
    if (same_job || before.size() >= 2) {
      const auto job = failure->job == no_job ? std::string() : " for job " + failure->job;
      return "read-only, because an invariant failed again after a restart" + job + ": " + failure->rule +
             ". Running jobs go on. Install a corrected version, or delete " + path_ + " and restart to try again";
    }
    before.push_back(*failure);
  }
  return std::nullopt;
}

}  // namespace hansa
