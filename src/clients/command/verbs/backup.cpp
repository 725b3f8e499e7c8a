// backup and restore run in a helper program, which reads the configuration, the keys and the journal.
#include <cstdlib>
#include <filesystem>

#include "hansa/types/translation.hpp"
#include "src/clients/command/shared/helper.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {

// The named folder, or else that of HANSA_SOCKET. If it is empty, the helper takes the folder of the hansad service.
static std::string site_folder(const std::string& named) {
  const auto* socket = std::getenv("HANSA_SOCKET");
  if (!named.empty() || socket == nullptr) return named;
  return std::filesystem::path(socket).parent_path().string();
}

Outcome run_backup(Context&, const Args& args) {
  const auto& words = args.words;
  const auto word = [&](std::size_t at) { return at < words.size() ? words[at] : std::string(); };
  if (args.has("now") && words.size() < 2) return run_reporting_helper(args, {"--back-up-now", site_folder(word(0))});
  if (args.has("now") || words.empty() || words.size() > 2) return usage_error(tr("write hansa backup FILE [DIR]"));
  if (word(0) == "verify") return run_reporting_helper(args, {"--verify-backup", word(1), site_folder("")});
  return run_reporting_helper(args, {"--back-up", word(0), site_folder(word(1))});
}

Outcome run_restore(Context&, const Args& args) {
  const auto moved = args.last("moved");
  const auto held = args.last("take-over");
  if (held && !moved && args.words.empty()) return run_reporting_helper(args, {"--take-over", *held});
  if (moved && !held && args.words.empty()) return run_reporting_helper(args, {"--moved", *moved});
  if (moved || held || args.words.size() != 2) {
    return usage_error(tr("write hansa restore FILE DIR, hansa restore --moved DIR, or hansa restore --take-over DIR"));
  }
  return run_reporting_helper(args, {"--restore", args.words.front(), args.words.back()});
}

}  // namespace hansa::client
