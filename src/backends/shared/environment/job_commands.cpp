#include "src/backends/shared/environment/job_commands.hpp"

#include <sys/stat.h>

#include <filesystem>

#include "src/base/os/replace_file.hpp"
#include "src/base/os/slurm_commands.hpp"
#include "src/node/run/run_files.hpp"

namespace hansa {

// Slurm runs this before each task of a step. It sets SLURM_JOB_ID back to Hansa's job number, a missing TZ to the zone
// of the job's own site, and the vendor's variables to the task's devices. The first task also tells Hansa's srun which
// step this is (src/clients/command/slurm/steps/slurm_step.cpp).
static constexpr std::string_view task_prolog = R"(#!/bin/sh
echo "export SLURM_JOB_ID=$SLURM_HANSA_JOB_ID"
echo "export SLURM_JOBID=$SLURM_HANSA_JOB_ID"
[ -n "${TZ+set}" ] || [ -z "$SLURM_HANSA_TIME_ZONE" ] || echo "export TZ=$SLURM_HANSA_TIME_ZONE"
for node in $SLURM_HANSA_NODE_CARDS; do
  [ "${node%=*}" != "$SLURMD_NODENAME" ] || of_node=${node#*=}
done
[ -z "$SLURM_JOB_GPUS" ] || of_node=
for name in $SLURM_HANSA_DEVICE_VARIABLES; do
  eval "given=\$$name"
  [ -n "$given" ] || echo "export $name=${CUDA_VISIBLE_DEVICES:-${SLURM_STEP_GPUS:-${of_node:--1}}}"
done
if [ "$SLURM_PROCID" = 0 ] && [ -w "$SLURM_HANSA_STEP_FILE" ]; then
  cores=$((SLURM_CPUS_ON_NODE * SLURM_STEP_NUM_NODES))
  echo "$SLURM_STEP_ID $SLURM_STEP_NUM_TASKS $cores $SLURM_STEP_NODELIST" >"$SLURM_HANSA_STEP_FILE"
fi
[ -z "$SLURM_HANSA_TASK_PROLOG" ] || exec "$SLURM_HANSA_TASK_PROLOG"
)";

std::string place_commands(const RunFolders& folders, const std::string& shim, bool copies) {
  namespace files = std::filesystem;
  std::error_code error;
  const auto program = files::canonical(files::path(shim).replace_filename("hansa"), error);
  if (error) return {};
  const files::path folder = folders.root() + "/.commands";
  files::create_directory(folder, error);
  ::chmod(folder.c_str(), 0755);
  // Replace the program atomically, because running jobs may call it at any moment.
  if (copies) {
    replace_file_by_copy(folder / "hansa", program, {.mode = 0755, .ignores_umask = true});
  } else {
    const auto fresh = folder / draft_name("hansa", Draft::fresh);
    files::remove(fresh, error);
    files::create_symlink(program, fresh, error);
    if (!error) files::rename(fresh, folder / "hansa", error);
  }
  for (const std::string name : slurm_commands) {
    for (const auto& link : {name, "hansa-" + name}) files::create_symlink("hansa", folder / link, error);
  }
  write_file_at(open_folder(folder).get(), "hansa-task-prolog", task_prolog, 0555);
  return files::exists(folder / "hansa", error) ? folder.string() : std::string();
}

}  // namespace hansa
