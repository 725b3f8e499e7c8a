// hansa-init: what `hansa init`, `hansa backup` and others start. Apart from hansa, so that a submission doesn't pay
// for reading configuration.
#include <unistd.h>

#include <cstdio>
#include <cstring>

#include "hansa/types/translation.hpp"
#include "src/base/os/helper_path.hpp"
#include "src/base/os/standard_output.hpp"
#include "src/bin/hansa_init/city_commands.hpp"
#include "src/bin/hansa_init/commands.hpp"
#include "src/clients/command/http/problem.hpp"
#include "src/clients/command/text/json_report.hpp"
#include "src/clients/command/text/language.hpp"
#include "src/clients/command/text/text_width.hpp"
#include "src/site/config/init.hpp"
#include "src/site/config/site_config.hpp"

int hansa::fail(const Error& error) {
  std::fprintf(stderr, "hansa: %s\n", error.text.c_str());
  return client::exit_code_of(error.kind);
}

std::string hansa::config_in(const std::string& folder) {
  return (folder.empty() ? system_config_folder : folder) + "/hansad.toml";
}

namespace {

using namespace hansa;

int act_as_city(std::span<const std::string> words) {
  const auto done = run_city_command(words);
  return done ? 0 : fail({done.error().kind, client::harmless(done.error().text)});
}

// Becomes `hansa reload` again, now with the socket that the site's configuration names.
int reload_site_in(const std::string& folder, const std::string& option) {
  const auto config = load_config(config_in(folder));
  if (!config) return fail(refusal(config.error().text));  // as if the daemon had found the mistake
  ::setenv("HANSA_SOCKET", config->socket.c_str(), 1);
  ::unsetenv("HANSA_URL");
  const auto hansa = helper_path("hansa");
  ::execl(hansa.c_str(), "hansa", "reload", option.c_str(), nullptr);
  return fail(
      internal_error(tr("can't start {} ({}): install it in the folder of hansa", hansa, std::strerror(errno))));
}

int run(const std::vector<std::string>& arguments) {
  if (!arguments.empty() && arguments[0] == "--json") {
    client::begin_json_report();
    return run({arguments.begin() + 1, arguments.end()});
  }
  if (arguments.size() == 2 && arguments[0] == "--check-policy") return check_policy_file(arguments[1]);
  if (arguments.size() > 1 && arguments[0] == "--verify-audit") {
    return verify_audit({arguments.begin() + 1, arguments.end()});
  }
  if (arguments.size() > 1 && arguments[0] == "--verify-bill")
    return verify_bill(arguments[1], {arguments.begin() + 2, arguments.end()});
  if (arguments.size() > 1 && arguments[0] == "--voucher") return act_as_city(std::span(arguments).subspan(1));
  if (arguments.size() == 3 && arguments[0] == "--back-up") return back_up_to_file(arguments[1], arguments[2]);
  if (arguments.size() == 2 && arguments[0] == "--back-up-now") return back_up_to_folder(config_in(arguments[1]), "");
  if (arguments.size() == 3 && arguments[0] == "--add-backup") return back_up_to_folder(arguments[1], arguments[2]);
  if (arguments.size() == 3 && arguments[0] == "--verify-backup") return try_backup(arguments[1], arguments[2]);
  if (arguments.size() == 3 && arguments[0] == "--restore") return restore(arguments[1], arguments[2]);
  if (arguments.size() == 3 && arguments[0] == "--reload") return reload_site_in(arguments[1], arguments[2]);
  if (arguments.size() == 2 && arguments[0] == "--moved") return accept_moved(arguments[1]);
  if (arguments.size() == 2 && arguments[0] == "--take-over") return allow_takeover(arguments[1]);
  return create_site(arguments);
}

}  // namespace

int main(int count, char** words) {
  client::set_language(client::language_of_terminal());
  try {
    const int code = run({words + 1, words + count});
    client::end_json_report();
    return exit_code_after_output("hansa", code);
  } catch (const std::exception& failure) {
    return fail(internal_error(tr("unexpected error: {}", failure.what())));
  }
}
