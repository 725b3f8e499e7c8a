// What each option of sbatch means across sites. One table for #SBATCH lines, SBATCH_ variables and hansa-sbatch;
// docs/users/sbatch.md is the same table for people.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "src/api/job_options/submit_form.hpp"

namespace hansa::client {

enum class SbatchValue { none, needed, optional };  // optional: only as in --name=value

enum class SbatchFate {
  honoured,     // means the same everywhere
  slurm_only,   // a host that runs Slurm applies it, others can't
  unsupported,  // no host applies it
  ignored,      // changes nothing that matters here
};

struct SbatchOption {
  std::string_view name;
  char letter = 0;
  SbatchValue value = SbatchValue::needed;
  SbatchFate fate = SbatchFate::unsupported;
  std::string_view variable = {};                                         // that also sets it: "SBATCH_TIMELIMIT"
  Status (*apply)(const std::string& value, SubmitForm& form) = nullptr;  // of those that are honoured
  bool is_later = false;  // than Slurm 22.05: no other option's beginning becomes ambiguous by it
};

std::vector<SbatchOption> options_shared_with_sbatch();  // by hansa submit
std::span<const SbatchOption> sbatch_options();          // all, by name
// By its name, or the beginning of just one; by its letter. Null: not known, or ambiguous.
const SbatchOption* find_sbatch_option(std::string_view name);
const SbatchOption* find_sbatch_option(char letter);
// What an ambiguous beginning may mean: "--mem-per-cpu, --mem-per-gpu". Empty: nothing, or one option.
std::string possible_sbatch_options(std::string_view beginning);

}  // namespace hansa::client
