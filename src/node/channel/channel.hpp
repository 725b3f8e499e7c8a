// Channel: encrypted frames over TCP, between two sides that know one secret.
//
// The caller names itself in clear, so that the other side can find the secret. The keys come from that secret and from
// an exchange of fresh X25519 keys: a recorded connection can be neither replayed nor read later. A side with another
// secret fails at its first frame.
//
// Threading: one thread may send while another receives. Calls block.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "src/node/channel/tcp.hpp"
#include "src/node/run/run_files.hpp"

namespace hansa {

class Channel {
 public:
  static constexpr std::size_t frame_bytes_max = 1u << 20;
  static constexpr std::size_t piece_bytes = 256u << 10;  // of a stream, in one frame

  static std::optional<Channel> dial(std::string_view address, const std::string& name, const std::string& secret);
  // Call this after reading the byte `opens_channel`. The peer is authenticated only by the first successful receive().
  static std::optional<Channel> answer(Fd socket, const std::function<std::string(const std::string& name)>& secret_of);

  bool send(std::string_view frame);
  // The frame is valid until the next call. Returns nullopt if the connection is broken or the frame is forged.
  std::optional<std::string_view> receive();
  std::optional<FieldText> receive_fields();

  int socket() const { return socket_.get(); }
  const std::string& name() const { return name_; }

 private:
  struct Direction {
    std::array<unsigned char, 32> key{};
    std::uint64_t frames = 0;
    std::string buffer;
  };

  Channel(Fd socket, std::string name) : socket_(std::move(socket)), name_(std::move(name)) {}
  bool exchange_keys(const std::string& secret, bool is_caller);

  Fd socket_;
  std::string name_;
  Direction out_, in_;
};

// Derives a secret of 64 hexadecimal digits for `purpose`. Nobody can compute it without `key`.
std::string derive_secret(std::string_view key, std::string_view purpose);

// Passes the bytes of a socket through the channel and back, until the other side has no more to send.
void tunnel(int socket, Channel& channel);
// Like tunnel(), but closes both directions when either ends. It is for streams into a job, which mark their own end.
void carry_stream(int socket, Channel& channel);

}  // namespace hansa
