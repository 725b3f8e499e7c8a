// One run of the probe, as a job or on this machine, and what it showed.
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
  std::string call = {};  // that failed; also "dlopen", "count", "identity" or "result"
  int code = 0;
  std::string job = {};
  std::string where = {};
  std::string ids = {};  // of the cards that it has used
};

using ProbeOptions = std::vector<std::pair<std::string, std::string>>;  // of hansa submit

class ProbeJob {
 public:
  // `words` are the probe's arguments.
  ProbeJob(Context& context, const ProbeOptions& options, const std::vector<std::string>& words);
  ProbeJob(const ProbeJob&) = delete;
  ProbeJob& operator=(const ProbeJob&) = delete;
  // Cancels a job that has not ended.
  ~ProbeJob();

  // Waits until the probe has spoken or the job has ended. A job that has not started within `patience` is skipped.
  ProbeResult result(std::chrono::seconds patience, const Interruptions& interruptions);

 private:
  Daemon& daemon_;
  Result<std::string> id_;
  bool holds_ = false;  // its probe keeps the cards after it has spoken
  bool must_be_cancelled_ = false;
};

// Without Hansa in between.
ProbeResult run_probe_here(const std::string& runtime, std::vector<std::string> environment);

}  // namespace hansa::client
