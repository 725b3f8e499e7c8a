// The variables by which squeue, sinfo and scancel take options: SQUEUE_FORMAT, SINFO_PARTITION, SCANCEL_USER.
#include <algorithm>
#include <cstdlib>

#include "src/api/job_options/formats.hpp"
#include "src/clients/command/slurm/commands.hpp"

namespace hansa::client {
namespace {

struct AliasVariable {
  const char* name;
  std::string_view option;
  std::string_view yields_to = {};  // options, separated by commas, of which any overrides the variable
};

constexpr std::string_view formats_of_squeue = "format,Format,long,start,steps";
constexpr std::string_view formats_of_sinfo = "Format,list-reasons,long,Node,summarize";

// Variables for options that have no effect here are left out.
constexpr AliasVariable alias_variables[] = {
    {"SCANCEL_ACCOUNT", "account"},
    {"SCANCEL_BATCH", "batch"},
    {"SCANCEL_FULL", "full"},
    {"SCANCEL_INTERACTIVE", "interactive"},
    {"SCANCEL_NAME", "name"},
    {"SCANCEL_PARTITION", "partition"},
    {"SCANCEL_QOS", "qos"},
    {"SCANCEL_STATE", "state"},
    {"SCANCEL_USER", "user"},
    {"SCANCEL_VERBOSE", "verbose"},
    {"SCANCEL_WCKEY", "wckey"},
    {"SINFO_FORMAT", "format", formats_of_sinfo},
    {"SINFO_PARTITION", "partition", "all"},
    {"SINFO_SORT", "sort"},
    {"SQUEUE_ACCOUNT", "account"},
    {"SQUEUE_ARRAY", "array"},
    {"SQUEUE_FORMAT", "format", formats_of_squeue},
    {"SQUEUE_FORMAT2", "Format", formats_of_squeue},
    {"SQUEUE_LICENSES", "licenses"},
    {"SQUEUE_NAMES", "name"},
    {"SQUEUE_PARTITION", "partition"},
    {"SQUEUE_QOS", "qos"},
    {"SQUEUE_SORT", "sort", "start"},
    {"SQUEUE_STATES", "states", "start"},
    {"SQUEUE_USERS", "user"},
};

void add_variable(const AliasVariable& variable, const Verb& alias, Args& args) {
  const char* value = std::getenv(variable.name);
  const auto option = std::find_if(alias.options.begin(), alias.options.end(),
                                   [&](const auto& each) { return each.name == variable.option; });
  if (value == nullptr || option == alias.options.end() || args.has(variable.option)) return;
  const auto others = split(variable.yields_to, ',');
  if (std::any_of(others.begin(), others.end(), [&](const auto& other) { return args.has(other); })) return;
  const auto word = in_capitals(value);
  const bool is_off = option->value.empty() ? word == "F" || word == "FALSE" || word == "0" : word.empty();
  if (!is_off) args.given.emplace_back(variable.option, value);
}

bool names_jobs(const Args& args) {
  const auto chooses = [](const auto& option) {
    return option.first == "me" || (!option.second.empty() && option.first != "signal" && option.first != "clusters");
  };
  return !args.words.empty() || std::any_of(args.given.begin(), args.given.end(), chooses);
}

}  // namespace

// SLURM_CLUSTERS is read only under Slurm's own names (squeue, not hansa-squeue): it may name clusters, not sites.
void add_variables(const Verb& alias, bool has_slurms_name, Args& args) {
  if (alias.name == "scancel" && !has_slurms_name && !names_jobs(args)) return;  // variables alone must cancel nothing
  for (const auto& variable : alias_variables) {
    if (std::string_view(variable.name).starts_with(in_capitals(alias.name) + "_")) add_variable(variable, alias, args);
  }
  if (has_slurms_name) add_variable({"SLURM_CLUSTERS", "clusters"}, alias, args);
}

}  // namespace hansa::client
