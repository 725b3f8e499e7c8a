// Runs the probe, the test program of `hansa check`, once: as a job or directly on this machine.
#pragma once

#include <chrono>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "src/clients/command/shared/interruptions.hpp"
#include "src/clients/command/shared/verb.hpp"

namespace hansa::client {

struct ProbeResult {
  enum Verdict : std::uint8_t { passed, failed, skipped };
  Verdict verdict = failed;
  std::string text = {};  // what happened
  std::string call = {};  // the driver call that failed, or a stage such as "dlopen", "count", "identity" or "result"
  int code = 0;
  std::string job = {};
  std::string where = {};
  std::string ids = {};  // the ids of the cards that the probe used
};

using ProbeOptions = std::vector<std::pair<std::string, std::string>>;  // options of hansa submit, with their values

class ProbeJob {
 public:
  // `words` are the probe's arguments.
  ProbeJob(Context& context, const ProbeOptions& options, const std::vector<std::string>& words);
  ProbeJob(const ProbeJob&) = delete;
  ProbeJob& operator=(const ProbeJob&) = delete;
  // Cancels a job that has not ended.
  ~ProbeJob();

  // Waits until the probe prints its result or the job ends. A job that does not start within `patience` is skipped.
  ProbeResult result(std::chrono::seconds patience, const Interruptions& interruptions);

 private:
  Daemon& daemon_;
  Result<std::string> id_;
  bool holds_ = false;  // the probe keeps its cards after printing its result, so the job must be cancelled
  bool must_be_cancelled_ = false;
};

// Runs the probe as a child process, without a job or a sandbox.
ProbeResult run_probe_here(const std::string& runtime, std::vector<std::string> environment);

}  // namespace hansa::client
