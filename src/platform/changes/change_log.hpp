// ChangeLog: the changes of a platform's records that must outlive a restore from an older backup.
//
// These are approved or rejected organisations, their members, and the removals of people, sign-ins, tokens and links.
// Triggers note each change in its own transaction. A batch holds the current rows, each with a version that grows
// with time, so peers may send batches back in any order and more than once. A member's row has the password's hash.
// A restore does not bring back sign-ins and tokens that are newer than the backup.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "src/site/backup/peer_copies/records/changes.hpp"

namespace hansa::platform {

class PlatformStore;

class ChangeLog final : public sealed::ChangeSource {
 public:
  // Open the Directory and the Credentials first: the triggers are set on their tables.
  static Result<std::unique_ptr<ChangeLog>> open(PlatformStore& store);

  // Changes of organisations and people come before those of other kinds.
  Result<sealed::Batch> next_batch() const override;
  Status mark_sent(const sealed::Batch& batch) override;
  Status apply(const sealed::Batch& batch) override;
  // Creates a suspended organisation for each id that the directory lacks, so that an operator can manage its balance.
  Status add_unknown(const std::vector<std::string>& organisations);

 private:
  explicit ChangeLog(PlatformStore& store) : store_(store) {}

  PlatformStore& store_;
};

}  // namespace hansa::platform
