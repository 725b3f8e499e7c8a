// The one place where a site's files are validated: for the start, a reload, `hansad --check` and `hansa status`.
//
// It changes nothing, takes no port and opens no journal, so it works beside a running daemon.
#pragma once

#include <string>
#include <vector>

#include "src/site/config/policy_verdict.hpp"
#include "src/site/config/site_config.hpp"

namespace hansa {

struct SiteVerdict {
  struct Mistake {
    std::string file;
    Error error;
  };

  SiteConfig config;
  JudgedPolicy policy;
  std::vector<Mistake> mistakes;  // each of them stops a start and a reload
  std::vector<Reason> warnings;
  std::vector<std::string> files;  // all that were read

  // Whether a reload may go ahead. Fails with the first mistake, or, unlike a start, if the policy file is missing.
  Status allows_change() const;
  Reason missing_policy() const;
  // Notes that `file` was read, and its mistake if the reading failed. Returns whether it succeeded.
  template <class Outcome>
  bool note_reading(const std::string& file, const Outcome& outcome) {
    files.push_back(file);
    if (!outcome) mistakes.push_back({file, outcome.error()});
    return outcome.ok();
  }
};

// Reads the files that `config` names, and waits for no other machine. The daemon adds the files of the platform and
// the gateway (src/bin/hansad/daemon_verdict.hpp).
SiteVerdict judge_files(SiteConfig config);
// Adds the mistakes that depend on this machine: addresses, accounts, folders and modules. A start skips this, because
// it meets the same errors when it uses them.
void judge_machine(SiteVerdict& verdict);
void log_warnings(const SiteVerdict& verdict);

}  // namespace hansa
