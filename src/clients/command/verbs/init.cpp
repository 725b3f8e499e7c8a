// init: done by the helper, as it writes configuration.
#include "hansa/types/translation.hpp"
#include "src/clients/command/shared/helper.hpp"
#include "src/clients/command/verbs/verbs.hpp"

namespace hansa::client {

Outcome run_init(Context& context, const Args& args) {
  const std::size_t folders = args.has("system") ? 0 : 1;
  if (args.words.size() != folders || !args.has("site")) {
    return usage_error(tr(
        "name a folder and the site, as in hansa init /srv/taihu --site taihu; or hansa init --system --site taihu"));
  }
  return run_helper(context.all);
}

}  // namespace hansa::client
