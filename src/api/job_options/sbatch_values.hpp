// What the values of sbatch's options say, read as sbatch and slurmctld read them. sbatch_table.cpp names each option's
// function; those that only store a number or a text are there.
#pragma once

#include <string>
#include <string_view>

#include "src/api/job_options/submit_form.hpp"

namespace hansa::client {

// Reads "10", "USR1" or "SIGUSR1". Returns less than 1 if the text names no signal.
int signal_number(std::string_view text);

// Turns --tres-per-task=cpu=2,gres/gpu:a100:1 into --cpus-per-task and --gpus-per-task. Other resources stay as given.
std::vector<std::pair<std::string, std::string>> options_for_tres(const std::string& value);
Status sbatch_nodes(const std::string& value, SubmitForm& form);
Status sbatch_node_info(const std::string& value, SubmitForm& form);  // -B sockets:cores:threads
Status sbatch_node_list(const std::string& value, SubmitForm& form);
Status sbatch_exclude(const std::string& value, SubmitForm& form);
Status sbatch_sockets(const std::string& value, SubmitForm& form);
Status sbatch_cores(const std::string& value, SubmitForm& form);
Status sbatch_threads(const std::string& value, SubmitForm& form);
Status sbatch_memory(const std::string& value, SubmitForm& form);
Status sbatch_tmp(const std::string& value, SubmitForm& form);
Status sbatch_exclusive(const std::string& value, SubmitForm& form);
Status sbatch_gres(const std::string& value, SubmitForm& form);
Status sbatch_constraint(const std::string& value, SubmitForm& form);
Status sbatch_partition(const std::string& value, SubmitForm& form);

Status sbatch_time(const std::string& value, SubmitForm& form);
Status sbatch_begin(const std::string& value, SubmitForm& form);
Status sbatch_signal(const std::string& value, SubmitForm& form);
Status sbatch_array(const std::string& value, SubmitForm& form);
Status sbatch_dependency(const std::string& value, SubmitForm& form);
Status sbatch_chdir(const std::string& value, SubmitForm& form);

// Reads "8", "a100:8" or "a100". Unlike hansa's own options, Slurm's three GPU options do not replace each other.
Status sbatch_gpus(const std::string& value, std::optional<std::uint32_t> SubmitForm::*which, SubmitForm& form);
template <std::optional<std::uint32_t> SubmitForm::*Field>
Status sbatch_accelerators(const std::string& value, SubmitForm& form) {
  return sbatch_gpus(value, Field, form);
}

// Passes the option on to the job's host. Only a host that runs Slurm applies it.
void give_to_slurm(std::string_view name, const std::string& value, SubmitForm& form);
// Records that no host applies this option. `option` includes its dashes: "--mail-type".
void leave_out(const std::string& option, SubmitForm& form);

}  // namespace hansa::client
