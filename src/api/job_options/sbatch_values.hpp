// What the values of sbatch's options say, read as sbatch and slurmctld read them. sbatch_table.cpp names each option's
// function; those that only store a number or a text are there.
#pragma once

#include <string>
#include <string_view>

#include "src/api/job_options/submit_form.hpp"

namespace hansa::client {

// "10", "USR1", "SIGUSR1"; less than 1: none.
int signal_number(std::string_view text);

// "cpu=2,gres/gpu:a100:1" of --tres-per-task as --cpus-per-task and --gpus-per-task. Other resources keep that option.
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

// "8", "a100:8", "a100". Unlike hansa's own options, Slurm's three ways to ask for accelerators add to each other.
Status sbatch_gpus(const std::string& value, std::optional<std::uint32_t> SubmitForm::*which, SubmitForm& form);
template <std::optional<std::uint32_t> SubmitForm::*Field>
Status sbatch_accelerators(const std::string& value, SubmitForm& form) {
  return sbatch_gpus(value, Field, form);
}

// Only a host that runs Slurm applies this option.
void give_to_slurm(std::string_view name, const std::string& value, SubmitForm& form);
// No host applies this option, which is named so: "--mail-type".
void leave_out(const std::string& option, SubmitForm& form);

}  // namespace hansa::client
