#include "hansa/types/lending/loan.hpp"
#include "hansa/types/translation.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/times.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {

Outcome run_reclaim(Context& context, const Args& args) {
  if (args.words.size() != 1) return usage_error(tr("name one pool, as in hansa reclaim a100"));
  if (args.has("end") && args.has("for")) return usage_error(tr("--end and --for exclude each other"));
  const auto pause_s = parse_duration_s(args.last("for").value_or("1h")).value_or(0);
  if (pause_s == 0 || std::chrono::seconds(pause_s) > loan_time_max)
    return usage_error(tr("--for must be a time from 1s to 30d, such as 8h"));
  const auto& pool = args.words.front();
  const nlohmann::ordered_json order{{"pool", pool}, {"pause_s", args.has("end") ? 0 : pause_s}};
  const auto reply = context.daemon.ask({.method = "POST", .target = "/v1/site/reclaim", .json = &order});
  if (!reply) return reply.error();
  const auto answer = parse_answer(reply->body);
  if (!answer) return answer.error();
  if (args.has("json")) {
    print(reply->body + "\n");
  } else if (args.has("end")) {
    print(tr("{} lends again, as far as the policy says", pool) + "\n");
  } else {
    print((number_of(*answer, "runs") == 0 ? tr("no reclaimable job runs in {}", pool)
                                           : tr("reclaimable jobs that leave {}: {}, the last by {}", pool,
                                                text_of(*answer, "runs"), show_time(text_of(*answer, "free_at")))) +
          "\n");
    print(tr("it lends nothing until {}, or until hansa reclaim --end {}", show_time(text_of(*answer, "lends_at")),
             pool) +
          "\n");
  }
  return 0;
}

}  // namespace hansa::client
