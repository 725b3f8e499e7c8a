#include "actors/failure.hpp"

#include <string>

#include "src/base/log/log.hpp"

namespace hansa {

caf::error end_with(std::string_view actor, const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const std::exception& error) {
    log_event(LogSeverity::error, "exception", {{"actor", std::string(actor)}, {"text", error.what()}});
  } catch (...) {
    log_event(LogSeverity::error, "exception", {{"actor", std::string(actor)}});
  }
  return actor_failure();
}

}  // namespace hansa
