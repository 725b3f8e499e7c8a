// What the gateway asks the daemon about the operator's templates. Any thread.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/result.hpp"

namespace hansa {

struct TemplateJob {
  std::string body;                   // for POST /v1/jobs
  std::vector<std::string> chunks{};  // the contents of the job's files, to be stored before it is submitted
};

using IsRunning = std::function<bool(const std::string& service)>;

class TemplateAccess {
 public:
  virtual ~TemplateAccess() = default;
  virtual std::string list() const = 0;         // as JSON
  virtual std::string list_images() const = 0;  // as JSON
  // `is_running` tells whether the caller has a service of that name.
  virtual Result<TemplateJob> make_job(const std::string& name, std::string_view request, bool is_quote,
                                       const IsRunning& is_running) const = 0;
};

}  // namespace hansa
