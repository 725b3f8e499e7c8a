// hansa-sbatch, hansa-squeue and their like: links to hansa, for hands and tools that know Slurm.
//
// They take what users of those commands give and print what those expect: numbers for jobs, Slurm's columns, exit code
// 1 for every error. The link may also have Slurm's plain name. docs/users/sbatch.md says what differs.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "src/clients/command/shared/verb.hpp"

namespace hansa::client {

// The release whose answers they give.
inline constexpr std::string_view slurm_version = "22.05.8";

std::span<const Verb> aliases();
// By the name under which the program was started, with or without a folder; null for hansa itself.
const Verb* find_alias(std::string_view program);

// Adds the options that variables such as SQUEUE_FORMAT give, unless the command line has them.
void add_variables(const Verb& alias, bool has_slurms_name, Args& args);

// What stands above the lines of squeue and sinfo, unless --noheader is given.
void print_head(const Context& context, const Args& args, const std::string& header);

// Once, or with --iterate until the command is interrupted.
Outcome iterate(const Args& args, const std::function<Status()>& print_once);

Outcome alias_sbatch(Context&, const Args&);
Outcome alias_squeue(Context&, const Args&);
Outcome alias_scancel(Context&, const Args&);
Outcome alias_sinfo(Context&, const Args&);
Outcome alias_srun(Context&, const Args&);
Outcome alias_salloc(Context&, const Args&);
Outcome alias_sacct(Context&, const Args&);
Outcome alias_scontrol(Context&, const Args&);
Outcome alias_seff(Context&, const Args&);
Outcome alias_sacctmgr(Context&, const Args&);
Outcome alias_sstat(Context&, const Args&);
Outcome alias_sshare(Context&, const Args&);
Outcome alias_sprio(Context&, const Args&);

// A header is printed with the first line or at the end, so that a list which fails at once prints nothing.
inline auto once(std::function<void()> print_header) {
  return [print_header = std::move(print_header)]() mutable {
    if (print_header) std::exchange(print_header, nullptr)();
  };
}

}  // namespace hansa::client
