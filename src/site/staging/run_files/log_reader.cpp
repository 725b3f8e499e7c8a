#include "src/site/staging/run_files/log_reader.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <list>
#include <utility>

#include "hansa/types/ids.hpp"
#include "hansa/types/old_sentences.hpp"
#include "messages/limits.hpp"
#include "messages/run_files.hpp"
#include "protocol/wire/files_probe.hpp"
#include "src/files/manifest_check.hpp"
#include "src/files/paths.hpp"
#include "src/site/staging/clock.hpp"
#include "src/site/staging/run_files/earlier_logs.hpp"
#include "src/site/staging/run_files/run_stream.hpp"
#include "src/site/staging/store/holders.hpp"

namespace hansa::staging {
namespace {

Error host_is_silent(const SiteName& host) {
  return unreachable({ReasonCode::log_unreachable, {{"site", host.value}}});
}

LogData to_wire(const LogGet& get, const Result<LogPiece>& piece) {
  if (!piece.ok()) return {.request = get.request, .offset = get.offset, .error = piece.error().text};
  return {.request = get.request, .offset = piece->offset, .bytes = piece->bytes, .complete = piece->complete};
}

}  // namespace

struct LogReader::Followers final : AdapterState {
  struct Waiter {
    LogQuery query;
    Instant until;
    LogAnswer answer;
    Share place;
  };
  explicit Followers(LogReader& logs) : reader(logs) {}

  bool tick() override {
    waiters.remove_if([this, now = boot_now()](const Waiter& waiter) {
      auto piece = reader.look(waiter.query);
      if (!piece.ok()) return waiter.answer(piece.error()), true;
      if (!piece->has_value() && now < waiter.until) return false;
      return waiter.answer(std::move(*piece).value_or(LogPiece{.offset = waiter.query.offset})), true;
    });
    return !waiters.empty();
  }

  LogReader& reader;
  std::list<Waiter> waiters;
};

LogReader::LogReader(LogOptions options, LogSources sources, BulkSender& sender, PeerRequests& peers,
                     AdapterHost& adapters)
    : options_(std::move(options)),
      sources_(sources),
      sender_(sender),
      peers_(peers),
      adapter_(adapters, {.name = "logs",
                          .make_state = [this] { return std::make_unique<Followers>(*this); },
                          .tick_every = options_.look_every}) {}

void LogReader::read(const LogQuery& asked, const SiteName& host, LogAnswer answer) {
  auto query = asked;
  query.bytes_max = std::clamp(query.bytes_max, 1u, options_.bytes_max);
  query.wait = std::clamp(query.wait, Duration{0}, options_.wait_max);
  const auto question = [this, query, host](Followers* followers, LogAnswer reply) {
    read_job(*followers, query, host, std::move(reply));
  };
  // Longer than a request to the host takes.
  adapter_.ask<LogPiece>({query.wait + 3 * options_.answer_slack, host_is_silent(options_.self)}, question,
                         std::move(answer));
}

void LogReader::read_at_host(const LogQuery& query, const SiteName& host, LogAnswer answer) {
  const auto question = [this, query, host](Followers*, LogAnswer reply) { ask(query, host, std::move(reply)); };
  adapter_.ask<LogPiece>({3 * options_.answer_slack, host_is_silent(host)}, question, std::move(answer));
}

void LogReader::read_job(Followers& followers, LogQuery query, const SiteName& host, LogAnswer answer) {
  const EarlierLogs earlier(sources_.outputs, query.run.job);
  const auto* stored = earlier.of_run(query.run.epoch, query.stream);
  const auto reply = [offset = query.offset, answer = std::move(answer)](Result<LogPiece> piece) {
    if (piece) piece->offset = offset;
    answer(std::move(piece));
  };
  for (const auto* log : earlier.of_all_runs(query.stream)) {
    if (!query.of_all_runs && log != stored) continue;
    if (query.offset < log->size_bytes) return reply(read_entry(*log, query));
    query.offset -= log->size_bytes;
  }
  if (query.is_over || (stored != nullptr && sources_.directory.has_ended(query.run.job)))
    return reply(LogPiece{.complete = true});
  if (stored != nullptr) {  // the job waits for its next run, and so does the reader
    query.run.epoch = {};
    return read_here(followers, query, reply);
  }
  if (const auto home = sources_.outputs.get(file_name(query.run.job))) return reply(read_stored(*home, query));
  if (host.empty() || host == options_.self) return read_here(followers, query, reply);
  read_elsewhere(query, host, reply);
}

void LogReader::on_get(const SiteName& from, const LogGet& get) {
  if (is_files_probe(get)) return (void)sender_.send(from, answer_to_files_probe(get));
  adapter_.offer(from, [this, from, get](Followers& followers) { answer_get(followers, from, get); });
}

void LogReader::answer_get(Followers& followers, const SiteName& from, const LogGet& get) {
  const auto answer = [this, from, get](const Result<LogPiece>& piece) { sender_.send(from, to_wire(get, piece)); };
  if (!sources_.directory.is_origin(from, get.run)) {
    return answer(
        not_found({ReasonCode::run_unknown_at_host, {{"site", options_.self.value}, {"origin", from.value}}}));
  }
  read_here(followers,
            {.run = get.run,
             .stream = get.stream,
             .offset = get.offset,
             .bytes_max = std::clamp(get.bytes_max, 1u, options_.bytes_max),
             .wait = std::min<Duration>(std::chrono::milliseconds(get.wait_ms), options_.wait_max)},
            answer);
}

void LogReader::read_here(Followers& followers, const LogQuery& query, LogAnswer answer) {
  auto piece = try_read(query);
  if (!piece.ok()) return answer(piece.error());
  if (piece->has_value()) return answer(std::move(**piece));
  if (query.wait == Duration{0}) return answer(LogPiece{.offset = query.offset});
  auto place = waiting_.take(sources_.directory.holder_of_run(query.run));
  if (!place) {
    return answer(overloaded({ReasonCode::too_many_logs_followed, {{"site", options_.self.value}}}));
  }
  followers.waiters.push_back({query, boot_now() + query.wait, std::move(answer), std::move(place)});
}

// It went elsewhere while somebody waited for it here, and may have ended there: who asks again is sent there.
Result<std::optional<LogPiece>> LogReader::look(const LogQuery& query) {
  if (sources_.directory.life_of(query.run) != RunLife::unknown) return try_read(query);
  return std::optional(LogPiece{.offset = query.offset});
}

// Nothing: at its end, but more may come.
Result<std::optional<LogPiece>> LogReader::try_read(const LogQuery& query) {
  const auto life = sources_.directory.life_of(query.run);  // before the bytes: what it wrote last is then in the file
  if (life == RunLife::unknown) return not_found({ReasonCode::log_not_kept, {{"site", options_.self.value}}});
  const bool ended = life == RunLife::ended;
  const auto file = open_stream(sources_.folders, query.run, query.stream);
  if (file.ok()) return read_file_stream(file->get(), query, ended);
  if (!ended) return std::optional<LogPiece>();
  if (query.stream == LogStream::misses) return file.error();  // no stored result holds that list
  const auto kept = sources_.collected.get(collected_holder(query.run));
  auto piece = read_stored(kept.ok() ? *kept : Manifest{}, query);
  if (!piece.ok()) return piece.error();
  return std::optional(std::move(piece).value());
}

Result<std::optional<LogPiece>> LogReader::read_file_stream(int file, const LogQuery& query, bool ended) {
  LogPiece piece{.offset = query.offset};
  struct stat facts {};
  if (!read_at(file, query.offset, query.bytes_max, piece.bytes) || ::fstat(file, &facts) != 0) {
    return internal_error({ReasonCode::log_not_read, {{"error", errno_text(errno)}}});
  }
  piece.complete = ended && query.offset + piece.bytes.size() >= static_cast<std::uint64_t>(facts.st_size);
  if (piece.bytes.empty() && !piece.complete) return std::optional<LogPiece>();
  return std::optional(std::move(piece));
}

// A stream that the manifest doesn't name was empty.
Result<LogPiece> LogReader::read_stored(const Manifest& manifest, const LogQuery& query) {
  LogPiece piece{.offset = query.offset, .complete = true};
  const auto name = query.stream == LogStream::out ? stdout_entry : stderr_entry;
  const auto entry = std::find_if(manifest.entries.begin(), manifest.entries.end(),
                                  [&](const ManifestEntry& one) { return one.path == name; });
  if (entry == manifest.entries.end() || query.offset >= entry->size_bytes) return piece;
  // Streams share no chunks. The host of one that does has not sent the chunk that the entry names.
  if (manifest.is_shared(*entry)) return corrupt(ReasonCode::host_list_damaged);
  auto read = read_entry(*entry, query);
  if (read) read->complete = query.offset + read->bytes.size() >= entry->size_bytes;
  return read;
}

Result<LogPiece> LogReader::read_entry(const ManifestEntry& log, const LogQuery& query) {
  const auto chunk = sources_.chunks.read(log.chunks.at(query.offset / chunk_bytes_max));
  if (!chunk.ok()) return chunk.error();
  const auto begin = std::min<std::uint64_t>(query.offset % chunk_bytes_max, chunk->size());
  return LogPiece{.offset = query.offset, .bytes = chunk->substr(begin, query.bytes_max)};
}

// All answers of a host share its link. So a party has only a few large pieces on their way, and its other readers get
// small ones. Who waits for more holds no share meanwhile, and therefore gets a small piece too.
void LogReader::read_elsewhere(const LogQuery& query, const SiteName& host, LogAnswer answer) {
  constexpr std::uint32_t small_bytes = 4u << 10;
  if (query.bytes_max <= small_bytes) return ask(query, host, std::move(answer));
  auto small = query, at_once = query;
  small.bytes_max = small_bytes;
  at_once.wait = Duration{0};
  auto& pieces = large_pieces_.try_emplace(host, rule_of(SharedResource::log_pieces).limits).first->second;
  auto share = pieces.take(sources_.directory.holder_of_run(query.run));
  if (!share) return ask(small, host, std::move(answer));
  ask(at_once, host,
      [this, small, host, share = std::move(share), answer = std::move(answer)](Result<LogPiece> piece) mutable {
        share.reset();
        if (!piece || !piece->bytes.empty() || piece->complete || small.wait == Duration{0})
          return answer(std::move(piece));
        ask(small, host, answer);
      });
}

void LogReader::ask(const LogQuery& query, const SiteName& host, LogAnswer answer) {
  auto place = asking_.take(sources_.directory.holder_of_run(query.run));
  if (!place) {
    return answer(overloaded({ReasonCode::too_many_logs_followed, {{"site", options_.self.value}}}));
  }
  const auto wait_ms = std::chrono::duration_cast<std::chrono::milliseconds>(query.wait).count();
  const LogGet get{.request = 0,
                   .run = query.run,
                   .stream = query.stream,
                   .offset = query.offset,
                   .bytes_max = query.bytes_max,
                   .wait_ms = static_cast<std::uint32_t>(wait_ms)};
  const auto silent = host_is_silent(host);
  auto check = [query, from = host, silent, answer = std::move(answer)](Result<BulkMessage> reply) {
    auto* data = reply.ok() ? std::get_if<LogData>(&*reply) : nullptr;
    if (data == nullptr) return answer(reply.ok() ? silent : reply.error());
    if (!data->error.empty()) return answer(not_found(recognised(data->error, run_files_messages)));
    if (data->offset != query.offset || data->bytes.size() > query.bytes_max) {
      return answer(corrupt({ReasonCode::log_part_wrong, {{"site", from.value}}}));
    }
    answer(LogPiece{data->offset, std::move(data->bytes), data->complete});
  };
  peers_.ask(host, get, {{query.wait + options_.answer_slack, silent}, silent, std::move(place)}, std::move(check));
}

}  // namespace hansa::staging
