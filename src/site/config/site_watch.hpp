// SiteWatch: keeps the site's inventory and known names up to date, and reports lost files and protections. Any thread.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "hansa/ports/backend.hpp"
#include "src/base/os/adapter.hpp"
#include "src/site/config/inventory.hpp"
#include "src/site/requests/ask_controller.hpp"

namespace hansa {

class SiteWatch {
 public:
  // `config` includes the labels that the backend added at this start. Stop the adapters before destroying `backend`.
  // `lost_at_start` names what was missing before the backend created it again. It stays a loss until the next start.
  SiteWatch(SiteConfig config, const Backend& backend, AskController controller, AdapterHost& adapters,
            Reason lost_at_start);
  SiteWatch(const SiteWatch&) = delete;
  SiteWatch& operator=(const SiteWatch&) = delete;

  // Whether the sandbox or the isolation of guests worked at an earlier start, and fails now.
  bool has_lost_protection() const { return !lost_protections_.empty(); }
  // Takes stock of the daemon's files, and starts the background checks. Call it once the controller runs. `restart` is
  // called if a protection could not be tested at this start, once the cause has passed.
  void start(std::function<void()> restart);
  // Adds the daemon's own files to the inventory, also after an operator deleted it. Waits only for the state disk.
  void note_own_files() const;
  // Saves the names of the known sites and pools. Waits up to 2 s for the controller, and otherwise saves nothing.
  void note_names() const;
  // Checks the daemon's own files now. Other file systems may hang, so for them it reports the last background check.
  std::vector<Reason> losses();

 private:
  void look_at_protections();
  void look_at_provided_files();
  void restart_after_trouble();
  std::optional<ApiAnswer> ask(ApiCall call) const;

  const SiteConfig config_;
  const Inventory inventory_;
  const Backend& backend_;
  const AskController controller_;
  const Reason lost_at_start_;
  std::vector<std::string> working_protections_;
  std::vector<Reason> lost_protections_;
  std::function<void()> restart_;                // empty unless a protection is lost because its test could not run
  std::map<std::string, ino_t> open_databases_;  // by path
  std::atomic<bool> is_looking_ = false;
  std::mutex mutex_;
  Reason lost_provided_files_;
  Adapter<> adapter_;
};

}  // namespace hansa
