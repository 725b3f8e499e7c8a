// backup and restore: done by the helper, which reads configuration, keys and the journal.
#include <cstdlib>
#include <filesystem>

#include "hansa/types/translation.hpp"
#include "src/client/command/helper.hpp"
#include "src/client/verbs/verbs.hpp"

namespace hansa::client {

Outcome run_backup(Context&, const Args& args) {
  if (args.words.empty() || args.words.size() > 2) return usage_error(tr("write hansa backup FILE [DIR]"));
  const auto* socket = std::getenv("HANSA_SOCKET");
  std::string folder = args.words.size() == 2 ? args.words.back() : "";
  if (folder.empty() && socket != nullptr) folder = std::filesystem::path(socket).parent_path().string();
  return run_helper({"--back-up", args.words.front(), folder});
}

Outcome run_restore(Context&, const Args& args) {
  const auto moved = args.last("moved");
  if (moved && args.words.empty()) return run_helper({"--moved", *moved});
  if (moved || args.words.size() != 2) {
    return usage_error(tr("write hansa restore FILE DIR, or hansa restore --moved DIR"));
  }
  return run_helper({"--restore", args.words.front(), args.words.back()});
}

}  // namespace hansa::client
