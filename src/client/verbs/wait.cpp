#include "hansa/types/translation.hpp"
#include "src/client/jobs/job_list.hpp"
#include "src/client/jobs/job_wait.hpp"
#include "src/client/verbs/verbs.hpp"

namespace hansa::client {

Outcome run_wait(Context& context, const Args& args) {
  if (args.words.empty()) return usage_error(tr("name the jobs to wait for"));
  if (auto named = check_jobs(args.words); !named) return named.error();
  return wait_for(context.daemon, args.words);
}

}  // namespace hansa::client
