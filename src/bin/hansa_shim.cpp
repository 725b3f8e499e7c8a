// hansa-shim CONTROL-FOLDER [NOTIFY-FD [wait]]: the wrapper of one run. Started by hansad, outlives it; not for people.
#include <fcntl.h>

#include <cstdio>
#include <cstdlib>

#include "src/node/shim/batch_script.hpp"
#include "src/node/shim/exec_as.hpp"
#include "src/node/shim/image/root_inside.hpp"
#include "src/node/shim/limits/guest_disk.hpp"
#include "src/node/shim/mounted_steps.hpp"
#include "src/node/shim/root/mount_trial.hpp"
#include "src/node/shim/root/new_root.hpp"
#include "src/node/shim/wrapper.hpp"

int main(int argc, char** argv) {
  if (argc > 1 && argv[1] == hansa::exec_as_option) return hansa::exec_as(argv + 2);
  if (argc > 6 && argv[1] == hansa::task_option) return hansa::become_task(argv + 2);
  if (argc > 3 && argv[1] == hansa::mount_trial_option) return hansa::try_mounts(argv + 2);
  if (argc == 2 && argv[1] == hansa::hand_out_option) return hansa::hand_out_namespaces();
  if (argc == 2 && argv[1] == hansa::hand_out_root_option) return hansa::hand_out_root();
  if (argc == 3 && argv[1] == hansa::recover_disk_option) return hansa::recover_guest_disk(argv[2]);
  if (argc == 2 && argv[1] == hansa::takes_layers_option) return std::fputs(argv[1], stdout) < 0 ? 1 : 0;
  if (argc == 3 && argv[1] == hansa::batch_option)
    return hansa::run_wrapper(hansa::control_folder_in(argv[2]).c_str(), -1, false);
  if (argc < 2 || argc > 4) {
    std::fputs("hansad starts hansa-shim for each run; don't start it yourself.\n", stderr);
    return 2;
  }
  int notify = -1;
  if (argc > 2) {
    notify = std::atoi(argv[2]);
    ::fcntl(notify, F_SETFD, FD_CLOEXEC);
  }
  return hansa::run_wrapper(argv[1], notify, argc == 4);
}
