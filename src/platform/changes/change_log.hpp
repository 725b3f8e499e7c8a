// ChangeLog: the changes of a platform's records that must outlive a restore from an older backup.
//
// These are decided organisations, their members, and the removals of people, sign-ins, tokens and links. Triggers note
// each in the transaction that makes it. A batch holds the present rows, each with a version that grows with time, so
// batches may return in any order and more than once. A member's row has the hash of the password. New sign-ins and
// tokens do not return.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "src/site/backup/peer_copies/records/changes.hpp"

namespace hansa::platform {

class PlatformStore;

class ChangeLog final : public sealed::ChangeSource {
 public:
  // After the directory and the credentials.
  static Result<std::unique_ptr<ChangeLog>> open(PlatformStore& store);

  // Organisations and people come first.
  Result<sealed::Batch> next_batch() const override;
  Status mark_sent(const sealed::Batch& batch) override;
  Status apply(const sealed::Batch& batch) override;
  // Each unknown one becomes a suspended organisation, so that an operator can reach its money.
  Status add_unknown(const std::vector<std::string>& organisations);

 private:
  explicit ChangeLog(PlatformStore& store) : store_(store) {}

  PlatformStore& store_;
};

}  // namespace hansa::platform
