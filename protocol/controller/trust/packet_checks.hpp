// PacketChecks: the last steps of `hansa site check`, which test whether large packets pass in both directions.
//
// A large message that gets lost takes its connection with it. So the connection for files is tested first, and the one
// for messages only if that has passed. The result also goes to FilesLinks, so that status and placement agree with it.
#pragma once

#include <list>
#include <optional>

#include "hansa/types/closed_port.hpp"
#include "protocol/controller/files_links.hpp"
#include "protocol/effects.hpp"

namespace hansa {

class PacketChecks {
 public:
  static constexpr Duration answer_within = std::chrono::seconds(15);

  // The references must outlive this object.
  PacketChecks(FilesLinks& links, const ClosedPorts& closed) : links_(links), closed_(closed) {}

  // Takes over a check with the result of its earlier steps, and replies when it is complete.
  void go_on(Now now, Ticket ticket, SiteCheck so_far, Effects& out);
  // A large message is lost with its connection, so it is sent again on the next one. A repair of the line, too,
  // reaches only new connections.
  void messages_connected(const SiteName& site, Effects& out);
  void files_connected(const SiteName& site, Effects& out);
  void probe_answered(Now now, const SiteName& site, Effects& out);
  void step(Now now, const SiteName& from, const Inquiry& m);
  void step(Now now, const SiteName& from, const InquiryAnswer& m, Effects& out);
  void tick(Now now, Effects& out);
  std::optional<Instant> deadline() const;

 private:
  enum class Step : std::uint8_t { connecting, files, messages, many_messages, holding };
  struct Pending {
    Ticket ticket;
    SiteCheck result;  // if all passes
    Instant until;
    Step step = Step::connecting;
    std::uint64_t number = 0;  // of the Inquiry whose answer ends the step
  };

  void send_padding(Pending& check, Effects& out);
  void inquire(Pending& check, std::string padding, Effects& out);
  SiteCheck result_at_timeout(Now now, const Pending& check);
  bool is_stalled(const SiteName& site) const;

  FilesLinks& links_;
  const ClosedPorts& closed_;
  std::list<Pending> pending_;
  std::uint64_t last_number_ = std::uint64_t{1} << 32;  // above the numbers of SiteChecks
};

}  // namespace hansa
