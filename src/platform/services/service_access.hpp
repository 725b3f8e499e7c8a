// What the gateway needs of services (docs/users/services.md). Any thread; answers come from any thread.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "hansa/types/api.hpp"
#include "src/base/os/adapter.hpp"
#include "src/site/streams/stream_access.hpp"

namespace hansa {

inline constexpr std::string_view service_paths = "/serve/";

struct ServiceName {
  std::string party;  // an organisation, or a user who has none
  std::string name;

  // "/serve/OWNER/NAME". Two owners may look the same in it; the key tells their services apart.
  std::string path() const;
  auto operator<=>(const ServiceName&) const = default;
};

ServiceName service_of(const JobRequest& request);
ServiceName service_of(const Caller& caller, const std::string& name);

// How one request went, for the service's figures.
struct ServedRequest {
  bool has_failed = false;
  std::optional<Duration> delay;  // until the head of the response
};

struct ReplicaStream {
  PortStream port;
  Share place;  // the replica counts as busy with the request as long as this is held
  std::function<void(const ServedRequest&)> count;
};

struct NewServiceKey {
  std::string service;
  std::string name;
  Duration valid_for{0};  // 0: until it is revoked
};

class ServiceAccess {
 public:
  virtual ~ServiceAccess() = default;

  // The service that the key opens. An error of kind `refused` means that the key is not valid.
  virtual Result<ServiceName> open_with(std::string_view key) const = 0;
  // To the least busy replica that is ready.
  virtual void connect(const ServiceName& service, AnswerTo<ReplicaStream> answer) = 0;

  // Whether the caller may submit this array. Returns the replicas of the service that it updates, or 0 for a new one.
  virtual Result<std::uint32_t> may_submit(const Caller& caller, const JobRequest& request) const = 0;
  // The arrays of one of the caller's services, the oldest first.
  virtual Result<std::vector<JobName>> arrays_of(const Caller& caller, const std::string& name) const = 0;
  // As JSON.
  virtual void list(const Caller& caller, AnswerTo<std::string> answer) = 0;
  // About what these offers would charge for a day of the array's replicas. Nothing without an offer that has a price.
  virtual std::optional<Money> cost_of_day(const Quote& quote, std::uint32_t replicas) const = 0;

  // These may wait for the disk.
  virtual Result<nlohmann::ordered_json> create_key(const Caller& caller, const NewServiceKey& key) = 0;
  virtual nlohmann::ordered_json list_keys(const Caller& caller) const = 0;
  virtual Status revoke_key(const Caller& caller, const std::string& id) = 0;
};

}  // namespace hansa
