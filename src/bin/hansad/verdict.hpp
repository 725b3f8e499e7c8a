// The one place where a site's files are judged: for the start, a reload, `hansad --check` and `hansa status`.
//
// It changes nothing, takes no port and opens no journal, so it works beside a running daemon.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "src/platform/templates/catalogue_file.hpp"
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
  templates::CatalogueContent catalogue;
  std::vector<Mistake> mistakes;  // each of them stops a start and a reload
  std::vector<Reason> warnings;
  std::vector<std::string> files;  // all that were read

  // The first mistake. A missing policy file counts too: only a start goes on without it, with the last rules.
  Status allows_change() const;
  Reason missing_policy() const;
};

// Reads every file that `config` names, and waits for no other machine.
SiteVerdict judge_files(SiteConfig config);
// Adds what this machine has against `verdict.config`: its addresses, accounts, folders and modules. A start finds
// the same by trying.
void judge_machine(SiteVerdict& verdict);

}  // namespace hansa
