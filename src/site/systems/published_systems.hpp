// PublishedSystems: the systems that this site's operator has published, and who may have them. Any thread.
//
// Their volumes lie in the operator's own store, so no user can read them, or name them in a job. The file with their
// descriptions is in no backup: a restore must not bring back a system that was withdrawn.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>

#include "hansa/policy.hpp"
#include "hansa/types/api.hpp"
#include "src/api/json/json_system.hpp"

namespace hansa {

class PublishedSystems final : public SystemGuard {
 public:
  using ByPool = std::map<std::string, std::shared_ptr<const Publication>>;
  struct Parts {
    std::string file;
    std::vector<Pool> pools;
    std::vector<std::string> kept_modules;
    std::function<SystemRule()> rule;  // of the policy in force
    std::function<Result<Volume>(const ContentHash&)> find_volume;
    std::function<WallTime()> clock;
  };
  explicit PublishedSystems(Parts parts) : parts_(std::move(parts)) {}

  // These three wait for the disk. If load() finds a damaged file, nothing is published, and add_problems() says so.
  void load();
  Result<std::shared_ptr<const Publication>> publish(Publication publication);
  Status withdraw(const std::string& pool);  // empty: all

  ByPool all() const;
  SystemRule rule() const { return parts_.rule(); }
  const std::vector<std::string>& kept_modules() const { return parts_.kept_modules; }
  std::set<ContentHash> volumes() const;
  void add_problems(std::vector<SiteProblem>& problems) const;

  // Gives a new job the present version of its pool's system, if it can run in that.
  void add_to(JobRequest& request, const JobPayload& payload, ScriptNeeds& needs) const;
  bool may_send(const JobSystem& system, const SiteName& site) const override;
  bool may_send_behind_centre(const std::string& region) const override;

 private:
  // A path or a module that is kept back now, but was not when the system was read; empty if there is none.
  std::string newly_kept(const Publication& publication) const;
  Status find_volumes(Publication& publication) const;
  Status replace_all(ByPool systems);

  const Parts parts_;
  std::mutex changing_;  // held while the disk works, which readers must not wait for
  mutable std::mutex mutex_;
  ByPool by_pool_;
  bool is_damaged_ = false;
};

// "hansa system publish a100"
std::string command_to_publish(const Publication& publication);

}  // namespace hansa
