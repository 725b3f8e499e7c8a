// What the configuration says, in the terms of each part.
#pragma once

#include "protocol/controller/options.hpp"
#include "protocol/membership/member.hpp"
#include "src/base/keys/site_keys.hpp"
#include "src/base/log/log.hpp"
#include "src/gateway/gateway.hpp"
#include "src/site/config/backend_settings.hpp"
#include "src/site/config/site_config.hpp"
#include "src/site/staging/options.hpp"
#include "src/site/staging/volumes/options.hpp"
#include "src/site/transport/zmq_transport.hpp"

namespace hansa {

// Every version of this build but those that the operator holds back.
ProtocolRange spoken_by(const SiteConfig& config);
ControllerOptions controller_options(const SiteConfig& config, const SiteKeys& keys);
staging::VolumeOptions volume_options(const SiteConfig& config, const BootId& boot);
staging::StagingOptions staging_options(const SiteConfig& config);
ZmqTransportOptions transport_options(const SiteConfig& config, const SiteKeys& keys);
GatewayOptions gateway_options(const SiteConfig& config, const StoreId& store, const std::string& token);
std::shared_ptr<FrontPage> front_page_of(const SiteConfig& config);  // null: it is turned off
struct EnrolmentEndpoints {
  std::string listen;
  std::vector<std::string> advertise;
};
EnrolmentEndpoints enrolment_endpoints(const SiteConfig& config);
Proxies proxies_of(const SiteConfig& config);
LogStyle log_style_of(const SiteConfig& config);
std::vector<KnownSite> known_sites(const std::vector<PeerConfig>& peers);

inline constexpr const char* hansa_version = HANSA_VERSION;

}  // namespace hansa
