// A proxy's address and its answers, and the envelopes that a peer sends.
#include "src/base/os/proxy.hpp"
#include "src/site/transport/flow.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace hansa;

namespace {

void read_as_proxy(std::string_view bytes) {
  const Proxies proxies{parse_proxy(bytes), {std::string(bytes)}};
  if (const auto* proxy = proxies.to("tcp://hub:7700"))
    fuzz::promise(proxy->endpoint.find_first_of(" \r\n") == std::string::npos, "an address is one word");
  for (const bool is_socks : {false, true}) {
    ProxyHandshake handshake({is_socks, "tcp://proxy:1", "ana", "secret"}, bytes);
    for (const char byte : bytes)
      if (handshake.is_done() || !handshake.hear(byte)) break;
  }
}

// Each envelope follows a byte with its length.
void read_as_peer(std::string_view bytes) {
  transport::Outbox outbox({16, 1'024});
  transport::Bandwidth bandwidth;
  transport::Flow flow(Lane::bulk, {"peer"}, outbox, bandwidth, std::chrono::seconds(6));
  outbox.open();
  for (transport::Clock::time_point now; !bytes.empty(); now += std::chrono::milliseconds(10)) {
    const auto message = bytes.substr(1, static_cast<unsigned char>(bytes[0]));
    bytes.remove_prefix(1 + message.size());
    if (const auto unpacked = transport::unpack(message, Lane::bulk)) flow.hear(*unpacked, message.size(), now);
    outbox.push("frame");
    while (const auto next = flow.next(now))
      fuzz::promise(transport::unpack(next->bytes, Lane::bulk).has_value(), "what leaves can be read");
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  read_as_proxy(fuzz::text_of(data, size));
  read_as_peer(fuzz::text_of(data, size));
  return 0;
}
