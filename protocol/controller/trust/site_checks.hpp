// SiteChecks: the controller's part of `hansa site check`: name, connection, certificate, protocol version, clock.
//
// A site without a link is dialled first. It then gets one Inquiry, with a short timeout. The client then goes on with
// a bid and a canary job.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "hansa/types/api.hpp"
#include "hansa/types/closed_port.hpp"
#include "protocol/controller/trust/link_causes.hpp"
#include "protocol/controller/trust/packet_checks.hpp"
#include "protocol/controller/trust/peer_directory.hpp"

namespace hansa {

class SiteChecks {
 public:
  // `links`: the connected sites. If `admissions` is null, begin() must not be called. References must outlive this.
  SiteChecks(SiteName self, const Admissions* admissions, const PeerDirectory& peers, const std::set<SiteName>& links,
             const Membership& membership)
      : self_(std::move(self)), admissions_(admissions), peers_(peers), links_(links), membership_(membership) {}

  // Adds a check of the port for files, which is skipped otherwise. `ports` must outlive this object.
  void set_closed_ports(const ClosedPorts& ports) { closed_ports_ = &ports; }
  // Adds the test of large packets. `checks` must outlive this object.
  void set_packet_checks(PacketChecks& checks) { packets_ = &checks; }

  // Makes a check dial a site that has no link, and name the link's cause. `causes` must outlive this object.
  void set_link_causes(const LinkCauses& causes) { causes_ = &causes; }
  // Goes on with the checks whose dialling has ended. Call it when a link has come up or failed.
  void follow_dialling(Now now, Effects& out);

  void begin(Now now, Ticket ticket, const CheckSite& call, Effects& out);
  // Answers another site that is checking its connection to this one.
  void step(Now now, const SiteName& from, const Inquiry& m, Effects& out) const;
  void step(Now now, const SiteName& from, const InquiryAnswer& m, Effects& out);
  void tick(Now now, Effects& out);
  std::optional<Instant> deadline() const;

 private:
  struct Pending {
    Ticket ticket;
    SiteName site;
    Instant sent_at;
  };

  struct Dialling {
    Ticket ticket;
    SiteName site;
    Instant until;
    std::uint64_t failures_before = 0;
    bool is_for_files = false;
  };

  // site_checks_dialling.cpp
  bool dial(Now now, Ticket ticket, const SiteName& site, Effects& out);
  // Makes the check fail with the cause of its link, where one is known.
  SiteCheck with_cause(Now now, SiteCheck check) const;

  void inquire(Now now, Ticket ticket, const SiteName& site, Effects& out);
  // Replies, or goes on to the test of large packets.
  void conclude(Now now, Ticket ticket, SiteCheck so_far, Effects& out);
  std::optional<SiteCheck> check_here(const SiteName& site) const;
  // `told` is null if the other site did not answer in time.
  void answer(Now now, const Pending& check, const InquiryAnswer* told, Effects& out);
  SiteCheck without_files(const SiteName& site) const;
  SiteCheck compare(Now now, const Pending& check, const InquiryAnswer& answer) const;

  SiteName self_;
  const Admissions* admissions_;
  const PeerDirectory& peers_;
  const std::set<SiteName>& links_;
  const Membership& membership_;
  const ClosedPorts* closed_ports_ = nullptr;
  const LinkCauses* causes_ = nullptr;
  std::vector<Dialling> dialling_;
  PacketChecks* packets_ = nullptr;
  std::map<std::uint64_t, Pending> pending_;
  std::uint64_t last_number_ = 0;
};

}  // namespace hansa
