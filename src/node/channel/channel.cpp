#include "src/node/channel/channel.hpp"

#include <endian.h>
#include <sodium.h>

#include <cstring>
#include <thread>

#include "src/base/os/thread_name.hpp"

namespace hansa {
namespace {

constexpr std::size_t length_bytes = 4, tag_bytes = crypto_aead_chacha20poly1305_ietf_ABYTES;

unsigned char* raw(std::string& text) {
  return reinterpret_cast<unsigned char*>(text.data());
}

const unsigned char* raw(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

std::array<unsigned char, crypto_aead_chacha20poly1305_ietf_NPUBBYTES> nonce_of(std::uint64_t frame) {
  std::array<unsigned char, crypto_aead_chacha20poly1305_ietf_NPUBBYTES> nonce{};
  const auto number = htole64(frame);
  std::memcpy(nonce.data(), &number, sizeof number);
  return nonce;
}

void mix_in(std::string_view secret, std::array<unsigned char, 32>& key) {
  const auto exchanged = key;
  ::crypto_generichash(key.data(), key.size(), raw(secret), secret.size(), exchanged.data(), exchanged.size());
}

}  // namespace

std::optional<Channel> Channel::dial(std::string_view address, const std::string& name, const std::string& secret) {
  const auto parsed = parse_tcp_address(address);
  Channel channel(parsed ? connect_tcp(*parsed) : Fd(), name);
  const auto greeting = std::string{opens_channel, static_cast<char>(name.size())} + name;
  if (!send_exactly(channel.socket(), greeting.data(), greeting.size()) || !channel.exchange_keys(secret, true))
    return std::nullopt;
  return channel;
}

std::optional<Channel> Channel::answer(Fd socket, const std::function<std::string(const std::string&)>& secret_of) {
  unsigned char size = 0;
  if (!receive_exactly(socket.get(), &size, 1)) return std::nullopt;
  std::string name(size, '\0');
  if (!receive_exactly(socket.get(), name.data(), size)) return std::nullopt;
  Channel channel(std::move(socket), name);
  if (!channel.exchange_keys(secret_of(name), false)) return std::nullopt;
  return channel;
}

bool Channel::exchange_keys(const std::string& secret, bool is_caller) {
  std::array<unsigned char, 32> own{}, own_secret{}, other{};
  if (::sodium_init() < 0) return false;
  ::crypto_kx_keypair(own.data(), own_secret.data());
  if (!send_exactly(socket(), own.data(), own.size()) || !receive_exactly(socket(), other.data(), other.size()))
    return false;
  const auto session_keys = is_caller ? ::crypto_kx_client_session_keys : ::crypto_kx_server_session_keys;
  if (session_keys(in_.key.data(), out_.key.data(), own.data(), own_secret.data(), other.data()) != 0) return false;
  mix_in(secret, in_.key);
  mix_in(secret, out_.key);
  return true;
}

bool Channel::send(std::string_view frame) {
  if (frame.size() > frame_bytes_max) return false;
  const auto size = length_bytes + frame.size() + tag_bytes;
  if (out_.buffer.size() < size) out_.buffer.resize(size);
  const auto length = htole32(static_cast<std::uint32_t>(frame.size()));
  std::memcpy(out_.buffer.data(), &length, length_bytes);
  ::crypto_aead_chacha20poly1305_ietf_encrypt(raw(out_.buffer) + length_bytes, nullptr, raw(frame), frame.size(),
                                              nullptr, 0, nullptr, nonce_of(out_.frames++).data(), out_.key.data());
  return send_exactly(socket(), out_.buffer.data(), size);
}

std::optional<std::string_view> Channel::receive() {
  std::uint32_t length = 0;
  if (!receive_exactly(socket(), &length, length_bytes) || le32toh(length) > frame_bytes_max) return std::nullopt;
  const auto size = le32toh(length) + tag_bytes;
  if (in_.buffer.size() < size) in_.buffer.resize(size);
  if (!receive_exactly(socket(), in_.buffer.data(), size) ||
      ::crypto_aead_chacha20poly1305_ietf_decrypt(raw(in_.buffer), nullptr, nullptr, raw(in_.buffer), size, nullptr, 0,
                                                  nonce_of(in_.frames++).data(), in_.key.data()) != 0)
    return std::nullopt;
  return std::string_view(in_.buffer.data(), size - tag_bytes);
}

std::optional<FieldText> Channel::receive_fields() {
  const auto frame = receive();
  return frame ? FieldText::parse(std::string(*frame)) : std::nullopt;
}

std::string derive_secret(std::string_view key, std::string_view purpose) {
  std::array<unsigned char, 32> hash{};
  ::crypto_generichash(hash.data(), hash.size(), raw(key), key.size(), nullptr, 0);
  mix_in(purpose, hash);
  std::array<char, 65> digits{};
  return ::sodium_bin2hex(digits.data(), digits.size(), hash.data(), hash.size());
}

// An empty frame is the end of one direction.
static void pass_to_channel(int socket, Channel& channel) {
  std::string piece(65'536, '\0');
  for (ssize_t count = 0; (count = ::read(socket, piece.data(), piece.size())) > 0;) {
    if (!channel.send({piece.data(), static_cast<std::size_t>(count)})) return;
  }
  channel.send({});
}

static void pass_to_socket(int socket, Channel& channel) {
  for (auto frame = channel.receive(); frame && !frame->empty(); frame = channel.receive()) {
    if (!send_exactly(socket, frame->data(), frame->size())) break;
  }
  ::shutdown(socket, SHUT_RDWR);
}

void tunnel(int socket, Channel& channel) {
  set_socket_timeout(channel.socket(), 0);
  const std::jthread outgoing(named_thread("channel", [&] { pass_to_channel(socket, channel); }));
  pass_to_socket(socket, channel);
}

void carry_stream(int socket, Channel& channel) {
  set_socket_timeout(channel.socket(), 0);
  const std::jthread outgoing([&] {
    name_this_thread("channel");
    pass_to_channel(socket, channel);
    ::shutdown(socket, SHUT_RDWR);
    ::shutdown(channel.socket(), SHUT_RDWR);
  });
  pass_to_socket(socket, channel);
  ::shutdown(channel.socket(), SHUT_RDWR);
}

}  // namespace hansa
