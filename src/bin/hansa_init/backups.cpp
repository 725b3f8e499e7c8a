#include <chrono>
#include <nlohmann/json.hpp>

#include "hansa/types/translation.hpp"
#include "src/bin/hansa_init/commands.hpp"
#include "src/clients/command/text/json_report.hpp"
#include "src/clients/command/text/language.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/site/backup/backup_folder.hpp"
#include "src/site/config/init.hpp"
#include "src/site/config/site_config.hpp"

namespace hansa {

static WallTime wall_now() {
  return {std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1)};
}

static int tell_of_backup(const Result<BackedUp>& done) {
  if (!done) return fail(done.error());
  client::print(tr("{} is backed up in {} ({} bytes). The file holds the site's keys: keep it as safe as them\n",
                   done->site, done->file, std::to_string(done->bytes)));
  client::report_json({{"site", done->site}, {"file", done->file}, {"bytes", done->bytes}});
  return 0;
}

static void print_states(const std::string& heading, Restores restores, const BackupParts& parts) {
  client::print(heading + list_states(restores, parts, client::language_of_terminal()));
}

int try_backup(const std::string& path, const std::string& folder) {
  const auto file = find_backup(path, config_in(folder));
  const auto done = file ? verify_backup(*file) : file.error();
  if (!done) return fail(done.error());
  client::print(tr("{} can be restored: {} as of {}, with {} jobs and {} chunks of files\n", *file, done->site,
                   format_utc_seconds(done->made), std::to_string(done->jobs), std::to_string(done->chunks)));
  client::report_json({{"valid", true},
                       {"site", done->site},
                       {"file", *file},
                       {"made", format_utc(done->made)},
                       {"jobs", done->jobs},
                       {"chunks", done->chunks}});
  print_states(tr("\nThe backup leaves out:\n"), Restores::nothing, done->parts);
  return 0;
}

int restore(const std::string& path, const std::string& folder) {
  const auto file = find_backup(path, config_in(folder));
  const auto done = file ? restore_site(*file, folder) : file.error();
  if (!done) return fail(done.error());
  const auto start = done->folder == system_config_folder ? "systemctl start hansad"
                                                          : "hansad --config " + done->folder + "/hansad.toml";
  client::print(
      tr("{} is restored in {}\nStop the original for good before you start this one.\nstart it:   {}\nIts pending "
         "jobs wait until all sites have said that they did not run since the backup.\n",
         done->site, done->folder, start));
  print_states(tr("\nThese are as of the backup. Repeat what was changed since:\n"), Restores::from_backup,
               done->parts);
  print_states(tr("\nThese return from peers, about half a minute after the start:\n"), Restores::from_peers,
               done->parts);
  client::print(
      tr("A change that no peer had received does not return. That holds for all of them at a site without peers, and "
         "from the ban of your last peer on. Repeat those changes.\n"));
  print_states(tr("\nThe backup leaves out:\n"), Restores::nothing, done->parts);
  client::report_json({{"site", done->site}, {"folder", done->folder}, {"complete", done->complete.ok()}});
  return done->complete ? 0 : fail(done->complete.error());
}

int accept_moved(const std::string& folder) {
  if (auto done = accept_moved_site(folder); !done) return fail(done.error());
  client::print(tr("the state of {}/hansad.toml counts as moved, not copied: start the daemon\n", folder));
  client::report_json({{"folder", folder}});
  return 0;
}

int allow_takeover(const std::string& folder) {
  if (auto done = release_held_site(folder); !done) return fail(done.error());
  client::print(
      tr("the site in {} may now replace its original: stop the original for good, then start the daemon\n", folder));
  client::report_json({{"folder", folder}});
  return 0;
}

int back_up_to_file(const std::string& file, const std::string& folder) {
  return tell_of_backup(back_up_site(config_in(folder), file, wall_now()));
}

int back_up_to_folder(const std::string& config_path, const std::string& backup_folder) {
  return tell_of_backup(add_backup(config_path, backup_folder, wall_now()));
}

}  // namespace hansa
