#include "src/backends/shared/environment/option_variables.hpp"

#include <strings.h>

#include <cctype>
#include <cstring>

namespace hansa {
namespace {

bool mentions(const std::string& text, const char* word) {
  return ::strcasestr(text.c_str(), word) != nullptr;
}

// Spells --profile as Slurm does: "task,energy" becomes "Energy,Task".
std::string profile_of(const std::string& option) {
  std::string kinds;
  for (const char* kind : {"Energy", "Lustre", "Network", "Task"}) {
    if (mentions(option, kind) || mentions(option, "all")) kinds += (kinds.empty() ? "" : ",") + std::string(kind);
  }
  return kinds.empty() ? "None" : kinds;
}

// Spells --cpu-freq as Slurm does: "low-high:ondemand" becomes "Low-High:OnDemand".
std::string frequency_of(std::string option) {
  for (const char* word :
       {"Low", "Medium", "High", "Conservative", "OnDemand", "Performance", "PowerSave", "SchedUtil", "UserSpace"}) {
    if (const char* found = ::strcasestr(option.c_str(), word))
      option.replace(static_cast<std::size_t>(found - option.c_str()), std::strlen(word), word);
  }
  return option;
}

// Spells --distribution as Slurm does: "*:*,NoPack" becomes "block:cyclic,nopack".
std::string distribution_of(const std::string& option) {
  std::string text;
  for (const unsigned char c : option) {
    if (c == '*') text += text.empty() ? "block" : "cyclic";
    if (c != '*') text += static_cast<char>(std::tolower(c));
  }
  return text;
}

}  // namespace

void repeat_option(const std::string& option, const PassedOptions& passed, std::map<std::string, std::string>& out) {
  std::string name = "SLURM_";
  for (const char c : option) name += c == '-' ? '_' : static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  if (auto value = passed.text(option); !value.empty()) out[name] = std::move(value);
}

void repeat_options(const PassedOptions& passed, std::map<std::string, std::string>& out) {
  if (const auto hint = passed.text("hint"); hint == "multithread") {
    out["SLURM_NTASKS_PER_CORE"] = "65535";  // Slurm's number for "any"
  } else if (!hint.empty()) {
    out["SLURM_THREADS_PER_CORE"] = "1";
  }
  for (const auto* option : {"cpus-per-gpu", "gpu-bind", "gpu-freq", "hint", "mem-bind", "ntasks-per-core",
                             "ntasks-per-gpu", "ntasks-per-node", "ntasks-per-socket", "threads-per-core"})
    repeat_option(option, passed, out);
  if (!passed.cores_implied) repeat_option("cpus-per-task", passed, out);
  for (const auto* option : gpu_options) repeat_option(option, passed, out);
  if (passed.has("profile")) out["SLURM_PROFILE"] = profile_of(passed.text("profile"));
  if (passed.has("cpu-freq")) out["SLURM_CPU_FREQ_REQ"] = frequency_of(passed.text("cpu-freq"));
  if (passed.has("mem-bind"))
    out["SLURM_MEM_BIND_VERBOSE"] = mentions(passed.text("mem-bind"), "verbose") ? "verbose" : "quiet";
  if (mentions(passed.text("mem-bind"), "sort")) out["SLURM_MEM_BIND_SORT"] = "sort";
  if (passed.overcommit) out["SLURM_OVERCOMMIT"] = "1";
  constexpr std::string_view plane = "plane=";
  if (const auto distribution = distribution_of(passed.text("distribution")); distribution.starts_with(plane)) {
    out["SLURM_DISTRIBUTION"] = "plane";
    out["SLURM_DIST_PLANESIZE"] = distribution.substr(plane.size());
  } else if (!distribution.empty()) {
    out["SLURM_DISTRIBUTION"] = distribution;
  }
}

}  // namespace hansa
