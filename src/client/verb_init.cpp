// init: done by the helper, as it writes configuration.
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>

#include "src/client/helper.hpp"

namespace hansa::client {

std::string helper_path(const char* name) {
  std::error_code error;
  return std::filesystem::read_symlink("/proc/self/exe", error).replace_filename(name).string();
}

Outcome run_helper(const std::vector<std::string>& words, const char* name) {
  const auto helper = helper_path(name);
  std::vector<char*> all{const_cast<char*>(helper.c_str())};
  for (const auto& word : words) all.push_back(const_cast<char*>(word.c_str()));
  all.push_back(nullptr);
  execv(helper.c_str(), all.data());
  return internal_error("can't start " + helper + " (" + std::strerror(errno) + "): install it in the folder of hansa");
}

Outcome run_init(Context& context, const Args& args) {
  const std::size_t folders = args.has("system") ? 0 : 1;
  if (args.words.size() != folders || !args.has("site")) {
    return usage_error(
        "name a folder and the site, as in hansa init /srv/taihu --site taihu; or hansa init --system --site taihu");
  }
  return run_helper(context.all);
}

}  // namespace hansa::client
