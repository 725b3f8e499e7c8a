#include "src/clients/command/shared/helper.hpp"

#include <unistd.h>
#include <cerrno>
#include <cstring>

#include "hansa/types/translation.hpp"
#include "src/base/os/helper_path.hpp"

namespace hansa::client {

Outcome run_helper(const std::vector<std::string>& words, const char* name) {
  const auto helper = helper_path(name);
  std::vector<char*> all{const_cast<char*>(helper.c_str())};
  for (const auto& word : words) all.push_back(const_cast<char*>(word.c_str()));
  all.push_back(nullptr);
  execv(helper.c_str(), all.data());
  return internal_error(tr("can't start {} ({}): install it in the folder of hansa", helper, std::strerror(errno)));
}

Outcome run_reporting_helper(const Args& args, std::vector<std::string> words) {
  if (args.has("json")) words.insert(words.begin(), "--json");
  return run_helper(words);
}

}  // namespace hansa::client
