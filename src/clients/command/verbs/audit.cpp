// audit list and verify. The helper verifies, because it knows keys and signatures.
#include <cstdlib>
#include <filesystem>

#include "hansa/types/translation.hpp"
#include "src/clients/command/shared/helper.hpp"
#include "src/clients/command/text/listed_period.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {

Outcome run_audit(Context& context, const Args& args) {
  if (args.words == std::vector<std::string>{"list"} && !args.has("key") && !args.has("site"))
    return run_audit_list(context, args);
  if (args.words.empty() || args.words.front() != "verify" || args.words.size() > 2 || names_period(args)) {
    return usage_error(tr("write hansa audit list [--since WHEN] [--until WHEN], or hansa audit verify [DIR]"));
  }
  if (args.has("key") != args.has("site")) return usage_error(tr("give both --key and --site, or neither"));
  const auto* socket = std::getenv("HANSA_SOCKET");
  std::string folder = args.words.size() == 2 ? args.words.back() : "";
  if (folder.empty() && socket != nullptr) folder = std::filesystem::path(socket).parent_path().string();
  if (folder.empty()) return usage_error(tr("name the site's folder, as in hansa audit verify /srv/taihu"));
  std::vector<std::string> words{"--verify-audit", folder};
  if (const auto key = args.last("key")) words.insert(words.end(), {*args.last("site"), *key});
  return run_reporting_helper(args, words);
}

}  // namespace hansa::client
