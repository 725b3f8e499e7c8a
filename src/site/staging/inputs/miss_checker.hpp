// MissChecker: at the origin, reads a run's list of misses from its host, and looks for those files as the job's user.
//
// It alternates between the log reader, which fetches one piece, and a worker, which checks that piece. It stops at the
// first piece with a file that the job needs.
#pragma once

#include <memory>
#include <mutex>

#include "src/site/staging/context.hpp"
#include "src/site/staging/run_files/log_reader.hpp"

namespace hansa::staging {

class MissChecker {
 public:
  MissChecker(const Context& context, LogReader& logs) : context_(context), logs_(logs) {}

  void start(const CheckMisses& command) { fetch({.command = command, .reached = command.from}); }
  // Call it before the workers stop. Pieces that arrive later are dropped.
  void stop();

 private:
  struct Check {
    CheckMisses command;
    std::uint64_t reached = 0;
    FilesAtHome found{};
  };
  // The log reader outlives this object, and may answer after it is gone.
  struct Lifetime {
    std::mutex mutex;
    bool is_over = false;
  };

  void fetch(Check check);
  void check_piece(Check check, const Result<LogPiece>& piece);
  void answer(const Check& check, bool is_complete);

  const Context& context_;
  LogReader& logs_;
  const std::shared_ptr<Lifetime> lifetime_ = std::make_shared<Lifetime>();
};

}  // namespace hansa::staging
