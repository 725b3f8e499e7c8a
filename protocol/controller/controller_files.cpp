// Controller: what follows when files stop travelling to another site, and when they travel again.
#include "protocol/controller/controller.hpp"

namespace hansa {

void Controller::files_link(Now now, const SiteName& peer, bool up, Effects& out) {
  if (is_read_only() || !parts_.watches_files_links) return;
  const Tally::Watch watch(tally_, out);
  files_links_.set_files(now.instant, peer, up);
  if (up) packet_checks_.files_connected(peer, out);
  follow_files_links(now, out);
}

void Controller::files_probe_answered(Now now, const SiteName& peer, bool came_back, Effects& out) {
  if (is_read_only()) return;
  const Tally::Watch watch(tally_, out);
  came_back ? files_links_.set_passed(now.instant, peer) : files_links_.set_passed_one_way(now.instant, peer);
  packet_checks_.probe_answered(now, peer, out);
  follow_files_links(now, out);
}

void Controller::follow_files_links(Now now, Effects& out) {
  for (const auto& change : files_links_.take_changes(now.instant)) {
    const auto& site = change.site;
    if (change.missing) {
      const auto& port = condition_.closed_ports[site] = closed_port(now, site, change.stalled);
      out.events.push_back({.kind = change.stalled ? "files_stalled" : "files_port_closed",
                            .at = now.wall,
                            .site = site,
                            .text = to_text(change.stalled ? problem_of(site, port) : advice_on(port))});
      continue;
    }
    condition_.closed_ports.erase(site);
    placement_.market.picture_improved(now.instant);
    if (change.restored) out.events.push_back({.kind = "files_port_open", .at = now.wall, .site = site});
  }
  for (auto& site : files_links_.take_probes()) out.probe_files.push_back(std::move(site));
}

// Either side may dial. This one knows that the other's port does not answer; where it has none, this site's own.
ClosedPort Controller::closed_port(Now now, const SiteName& site, bool is_stalled) const {
  const auto* peer = trust_.peers.find(site);
  const auto lasted = is_stalled ? Duration{0} : FilesLinks::patience;
  ClosedPort port{.site = site,
                  .endpoint = {},
                  .since = {now.wall.unix_ms - lasted / std::chrono::milliseconds(1)},
                  .is_stalled = is_stalled};
  if (peer && !peer->address.bulk_endpoints.empty()) {
    port.endpoint = peer->address.bulk_endpoints.front();
  } else if (!is_stalled && !options_.bulk_endpoints.empty()) {
    port.site = options_.site;
    port.endpoint = options_.bulk_endpoints.front();
  }
  return port;
}

}  // namespace hansa
