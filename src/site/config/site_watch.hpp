// SiteWatch: keeps the site's inventory and its known names up to date, and says what the site has lost. Any thread.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "hansa/ports/backend.hpp"
#include "src/base/os/adapter.hpp"
#include "src/site/config/inventory.hpp"
#include "src/site/requests/ask_controller.hpp"

namespace hansa {

class SiteWatch {
 public:
  // `config` has the labels that the site has earned at this start. The adapters stop before `backend` is destroyed.
  SiteWatch(SiteConfig config, const Backend& backend, AskController controller, AdapterHost& adapters);
  SiteWatch(const SiteWatch&) = delete;
  SiteWatch& operator=(const SiteWatch&) = delete;

  // Whether guests had a sandbox, or were kept apart, at the last start and are not now.
  bool has_lost_protection() const { return !lost_protections_.empty(); }
  // Call it once the controller runs.
  void start();
  // Also lists again what is still there after an operator has deleted the inventory. Waits for the disk of the state
  // folder alone.
  void note_own_files() const;
  // Waits for the controller's answer. Without one, the names stay as they were.
  void note_names() const;
  // As note_own_files(). Other file systems may hang, so of those it reports the last look, and begins the next.
  std::vector<Reason> losses();

 private:
  struct Timer;

  void look_at_protections();
  void look_at_provided_files();

  const SiteConfig config_;
  const Inventory inventory_;
  const Backend& backend_;
  const AskController controller_;
  std::vector<std::string> working_protections_;
  std::vector<Reason> lost_protections_;
  std::map<std::string, ino_t> open_databases_;  // by path
  std::atomic<bool> is_looking_ = false;
  std::mutex mutex_;
  Reason lost_provided_files_;
  Adapter<> adapter_;
};

}  // namespace hansa
