#include "src/site/staging/inputs/miss_checker.hpp"

#include "src/base/os/miss_list.hpp"

namespace hansa::staging {
namespace {

constexpr std::uint32_t miss_piece_bytes = 256U << 10U;

// A host that has lost the run, or an account that is gone, gives the same answer at every try.
bool would_fail_again(const Error& error) {
  return error.kind == ErrorKind::not_found || error.kind == ErrorKind::refused || error.kind == ErrorKind::corrupt;
}

}  // namespace

void MissChecker::stop() {
  const std::lock_guard lock(lifetime_->mutex);
  lifetime_->is_over = true;
}

void MissChecker::fetch(Check check) {
  const LogQuery query{
      .run = check.command.run, .stream = LogStream::misses, .offset = check.reached, .bytes_max = miss_piece_bytes};
  const auto host = check.command.host;
  logs_.read_at_host(query, host, [this, lifetime = lifetime_, check = std::move(check)](Result<LogPiece> piece) {
    const std::lock_guard lock(lifetime->mutex);
    if (lifetime->is_over) return;
    context_.workers.folders_of(check.command.home->account).submit([this, check, piece = std::move(piece)] {
      check_piece(check, piece);
    });
  });
}

// While the run goes on, the list may end within a record, and a problem never counts as lasting.
void MissChecker::check_piece(Check check, const Result<LogPiece>& piece) {
  const auto until = check.command.until;
  const auto records = piece ? piece->bytes.substr(0, piece->bytes.rfind('\0') + 1) : "";
  auto found = piece ? Result<FilesAtHome>(FilesAtHome{}) : piece.error();
  if (!records.empty()) found = context_.seams.users->find_missed(*check.command.home, records);
  if (!found) {
    check.found.is_list_broken = until > 0 && would_fail_again(found.error());
    return answer(check, false);
  }
  check.found.add(*found);
  check.reached += records.size();
  const bool is_all = until > 0 ? check.reached >= until : piece->bytes.size() < miss_piece_bytes;
  if (!is_all && (records.empty() || check.reached > 2 * miss_list_bytes_max)) check.found.is_list_broken = true;
  if (is_all || !check.found.files.empty() || check.found.is_list_broken) return answer(check, is_all);
  context_.workers.post([this, check] { fetch(check); });
}

void MissChecker::answer(const Check& check, bool is_complete) {
  const MissesChecked event{.run = check.command.run,
                            .until = check.command.until,
                            .reached = check.reached,
                            .files = check.found.files,
                            .settings = check.found.settings,
                            .is_complete = is_complete,
                            .is_lost = check.found.is_list_broken};
  context_.workers.post([this, event] { context_.seams.handler.on_event(event); });
}

}  // namespace hansa::staging
