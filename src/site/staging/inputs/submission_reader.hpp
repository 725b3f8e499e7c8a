// SubmissionReader: at the origin, makes the files of a job's submission folder its inputs.
//
// Threading: only on the staging event loop.
#pragma once

#include <vector>

#include "hansa/ports/staging.hpp"
#include "src/site/staging/context.hpp"

namespace hansa::staging {

class SubmissionReader {
 public:
  explicit SubmissionReader(const Context& context) : context_(context) {}

  // Reports FolderRead once the files' chunks are durable.
  void start(const ReadFolder& command);

 private:
  Result<EncodedPayload> read(const ReadFolder& command, std::vector<ContentHash>& chunks) const;

  const Context& context_;
};

}  // namespace hansa::staging
