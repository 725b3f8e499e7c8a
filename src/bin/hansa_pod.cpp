// hansa-pod: what runs in a Kubernetes pod beside the job. Started by hansa-loader and by srun; not for people.
#include <cstdio>

#include "src/node/pod/pod_programs.hpp"

int main(int argc, char** argv) {
  using namespace hansa::kubernetes;
  const std::vector<std::string> words(argv + 1, argv + argc);
  const auto part = words.empty() ? "" : words[0];
  if (part == "--agent") return run_agent();
  if (part == "--job") return run_job_init();
  if (part == "--serve-tasks") return serve_tasks();
  if (part == "--task" && words.size() > 2) return run_task_in(words[1], {words.begin() + 2, words.end()});
  if (part == "--lend-folder" && words.size() == 2) return sync_folder_with(words[1]);
  std::fputs("hansad starts hansa-pod in each pod; don't start it yourself.\n", stderr);
  return 2;
}
