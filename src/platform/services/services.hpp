// Services: servers that run as the tasks of an array, behind one lasting address (docs/users/services.md).
//
// This joins the supervisor's actor to the gateway, and decides who may act on a service. Any thread.
#pragma once

#include "src/platform/services/service_keys.hpp"
#include "src/platform/services/surroundings.hpp"

namespace hansa::serving {

class Supervisor;

class Services final : public ServiceAccess {
 public:
  explicit Services(Surroundings around);

  // Makes the supervisor reread the arrays. Call it once the controller runs, and whenever a service is submitted.
  void look() const;

  Result<OpenedService> open_with(std::string_view key) const override;
  bool allows_origin(std::string_view target, std::string_view origin) const override;
  void connect(const ServiceName& service, const RequestKind& kind, AnswerTo<ReplicaStream> answer) override;
  Result<std::uint32_t> may_submit(const Caller& caller, const JobRequest& request) const override;
  Result<std::vector<JobName>> arrays_of(const Caller& caller, const std::string& name) const override;
  void list(const Caller& caller, AnswerTo<std::string> answer) override;
  std::optional<Money> cost_of_day(const Quote& quote, std::uint32_t replicas) const override;
  Result<nlohmann::ordered_json> create_key(const Caller& caller, const NewServiceKey& key) override;
  nlohmann::ordered_json list_keys(const Caller& caller) const override;
  Status revoke_key(const Caller& caller, const std::string& id) override { return keys_.revoke(caller, id); }

 private:
  std::vector<RunIndex::ServiceArray> arrays_of(const ServiceName& service) const;

  const Surroundings around_;
  ServiceKeys keys_{around_.keys};
  const Adapter<Supervisor> adapter_;
};

}  // namespace hansa::serving
