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

  // Returns "/serve/OWNER/NAME". Two owners may get the same path; a request's key then decides which service is meant.
  std::string path() const;
  // Whether a request's target lies below that path.
  bool holds(std::string_view target) const;
  auto operator<=>(const ServiceName&) const = default;
};

ServiceName service_of(const JobRequest& request);
ServiceName service_of(const Caller& caller, const std::string& name);

// What a key opens.
struct OpenedService {
  ServiceName service;
  std::string key;  // its id
};

// Requests of one kind should go equally well at every replica.
struct RequestKind {
  std::string key;  // its id
  std::string route;
};

// How one request went.
struct ServedRequest {
  unsigned status = 0;  // 0: the client left before a response came
  bool is_cut = false;
  std::optional<Duration> delay;  // until the head of the response

  bool has_failed() const { return is_cut || status >= 500; }
  bool is_refused() const { return !has_failed() && status >= 400; }
  bool is_good() const { return !is_cut && status > 0 && status < 400; }
};

struct ReplicaStream {
  PortStream port;
  Share place;  // the replica counts as busy with the request as long as this is held
  std::function<void(const ServedRequest&)> count;
  bool has_local_host = false;  // the server answers only to the name localhost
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
  virtual Result<OpenedService> open_with(std::string_view key) const = 0;
  // Whether the service that a request's target lies in lets web pages of that origin call it.
  virtual bool allows_origin(std::string_view target, std::string_view origin) const = 0;
  // Opens a stream to the least busy replica that is ready.
  virtual void connect(const ServiceName& service, const RequestKind& kind, AnswerTo<ReplicaStream> answer) = 0;

  // Fails unless the caller may submit this array. Returns the replica count of the service that it updates, or else 0.
  virtual Result<std::uint32_t> may_submit(const Caller& caller, const JobRequest& request) const = 0;
  // The arrays of one of the caller's services, the oldest first.
  virtual Result<std::vector<JobName>> arrays_of(const Caller& caller, const std::string& name) const = 0;
  // Answers with the caller's services as JSON.
  virtual void list(const Caller& caller, AnswerTo<std::string> answer) = 0;
  // Estimates what these offers would charge for a day of `replicas` replicas. Nothing if no offer has a price.
  virtual std::optional<Money> cost_of_day(const Quote& quote, std::uint32_t replicas) const = 0;

  // The calls about keys may wait for the disk.
  virtual Result<nlohmann::ordered_json> create_key(const Caller& caller, const NewServiceKey& key) = 0;
  virtual nlohmann::ordered_json list_keys(const Caller& caller) const = 0;
  virtual Status revoke_key(const Caller& caller, const std::string& id) = 0;
};

}  // namespace hansa
