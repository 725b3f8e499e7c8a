#include "src/gateway/http/tls_terminator.hpp"

#include <openssl/x509.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <boost/asio/local/connect_pair.hpp>
#include <boost/asio/ssl.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <cerrno>
#include <cstring>
#include <ctime>
#include <map>
#include <mutex>

#include "messages/health.hpp"
#include "src/base/log/log.hpp"
#include "src/base/os/file_version.hpp"

namespace hansa::gateway {
namespace {

namespace tls = boost::asio::ssl;
using boost::asio::ip::tcp;
using boost::system::error_code;
using Inner = TlsTerminator::Inner;

constexpr auto handshake_max = std::chrono::seconds(10);

// One connection: two directions, each a read followed by a write, until either side is done.
class Pump : public std::enable_shared_from_this<Pump> {
 public:
  Pump(boost::asio::io_context& loop, tcp::socket socket, tls::context& context, std::function<void()> gone)
      : outer_(std::move(socket), context), inner_(loop), other_end_(loop), timer_(loop), gone_(std::move(gone)) {}

  void start(std::function<void(Inner)> admit) {
    timer_.expires_after(handshake_max);
    timer_.async_wait([self = shared_from_this()](error_code error) {
      if (!error) self->close();
    });
    outer_.async_handshake(tls::stream_base::server,
                           [self = shared_from_this(), admit = std::move(admit)](error_code error) {
                             self->timer_.cancel();
                             if (error || !self->connect()) return self->close();
                             admit(std::move(self->other_end_));
                             self->bring_in();
                             self->bring_out();
                           });
  }

  void close() {
    if (closed_) return;
    closed_ = true;
    error_code ignored;
    timer_.cancel();
    inner_.close(ignored);
    outer_.lowest_layer().close(ignored);
    gone_();
  }

 private:
  bool connect() {
    error_code error;
    boost::asio::local::connect_pair(inner_, other_end_, error);
    return !error && !closed_;
  }

  void bring_in() {
    outer_.async_read_some(boost::asio::buffer(in_), [self = shared_from_this()](error_code error, std::size_t size) {
      if (error) return self->end_of_requests();
      boost::asio::async_write(self->inner_, boost::asio::buffer(self->in_, size),
                               [self](error_code failed, std::size_t) {
                                 if (failed) return self->close();
                                 self->bring_in();
                               });
    });
  }

  // The client sends no more; what it asked for is still answered.
  void end_of_requests() {
    error_code ignored;
    inner_.shutdown(Inner::shutdown_send, ignored);
  }

  void bring_out() {
    inner_.async_read_some(boost::asio::buffer(out_), [self = shared_from_this()](error_code error, std::size_t size) {
      if (error) return self->say_goodbye();
      boost::asio::async_write(self->outer_, boost::asio::buffer(self->out_, size),
                               [self](error_code failed, std::size_t) {
                                 if (failed) return self->close();
                                 self->bring_out();
                               });
    });
  }

  void say_goodbye() {
    if (closed_) return;
    timer_.expires_after(std::chrono::seconds(2));
    timer_.async_wait([self = shared_from_this()](error_code error) {
      if (!error) self->close();
    });
    outer_.async_shutdown([self = shared_from_this()](error_code) { self->close(); });
  }

  tls::stream<tcp::socket> outer_;
  Inner inner_;
  Inner other_end_;
  boost::asio::steady_timer timer_;
  std::function<void()> gone_;
  std::array<char, 16'384> in_{};
  std::array<char, 16'384> out_{};
  bool closed_ = false;
};

// A connection keeps its own reference to what OpenSSL has of it.
using TlsContext = std::shared_ptr<tls::context>;

Result<TlsContext> load_tls_files(const std::string& certificate, const std::string& key) {
  error_code error;
  auto context = std::make_shared<tls::context>(tls::context::tls_server);
  context->set_options(tls::context::default_workarounds | tls::context::no_sslv2 | tls::context::no_sslv3 |
                       tls::context::no_tlsv1 | tls::context::no_tlsv1_1);
  for (const auto& [name, path] : {std::pair{"tls_certificate ", certificate}, {"tls_key ", key}}) {
    // OpenSSL's own error names no cause.
    if (::access(path.c_str(), R_OK) != 0) return refusal(name + path + " can't be read: " + std::strerror(errno));
  }
  context->use_certificate_chain_file(certificate, error);
  if (error) return refusal("tls_certificate " + certificate + " is no certificate in PEM form: " + error.message());
  struct stat about {};
  if (::stat(key.c_str(), &about) == 0 && (about.st_mode & 077) != 0) {
    return refusal("tls_key " + key + " is a secret and open to others: run chmod 600 " + key);
  }
  // Without a callback, OpenSSL would ask for a passphrase at the daemon's terminal, and wait.
  const auto has_passphrase = std::make_shared<bool>(false);
  context->set_password_callback([has_passphrase](std::size_t, tls::context::password_purpose) {
    *has_passphrase = true;
    return std::string();
  });
  context->use_private_key_file(key, tls::context::pem, error);
  if (error && *has_passphrase)
    return refusal("tls_key " + key +
                   " has a passphrase: write a copy without one with openssl pkey -in KEY -out COPY");
  if (error) return refusal("tls_key " + key + " can't be used with its certificate: " + error.message());
  if (SSL_CTX_check_private_key(context->native_handle()) != 1)
    return refusal("tls_key " + key + " can't be used with its certificate: it is of another kind");
  return context;
}

class Terminator final : public TlsTerminator {
 public:
  explicit Terminator(boost::asio::io_context& loop) : loop_(loop) {}

  Status start_with(const std::string& certificate, const std::string& key) {
    use_files(certificate, key);
    return loaded_;
  }

  void use_files(const std::string& certificate, const std::string& key) override {
    const std::lock_guard lock(mutex_);
    certificate_ = certificate;
    key_ = key;
    version_.reset();
    follow_files();
  }

  std::optional<SiteProblem> problem() override {
    const std::lock_guard lock(mutex_);
    follow_files();
    if (loaded_) return std::nullopt;
    return SiteProblem{.what = {ReasonCode::tls_not_renewed, {{"why", loaded_.error().text}}},
                       .since = loaded_at_,
                       .is_warning = true};
  }

  void take(tcp::socket socket, const ConnectionSlot& slot, std::function<void(Inner)> admit) override {
    const auto id = ++last_;
    auto pump = std::make_shared<Pump>(loop_, std::move(socket), *current(), [this, id, slot] { pumps_.erase(id); });
    pumps_.emplace(id, pump);
    slot->close = [weak = std::weak_ptr(pump)] {
      if (const auto living = weak.lock()) living->close();
    };
    pump->start(std::move(admit));
  }

  std::int64_t expires_s() override {
    const auto context = current();
    const auto* certificate = SSL_CTX_get0_certificate(context->native_handle());
    std::tm end{};
    if (!certificate || ASN1_TIME_to_tm(X509_get0_notAfter(certificate), &end) != 1) return 0;
    return static_cast<std::int64_t>(timegm(&end));
  }

  void close_all() override {
    const auto open = pumps_;
    for (const auto& [id, pump] : open) {
      if (const auto living = pump.lock()) living->close();
    }
  }

 private:
  TlsContext current() {
    const std::lock_guard lock(mutex_);
    follow_files();
    return context_;
  }

  void follow_files() {
    const auto version = file_version(certificate_) + file_version(key_);
    if (std::exchange(version_, version) == version) return;
    const auto fresh = load_tls_files(certificate_, key_);
    loaded_ = fresh ? success() : Status(fresh.error());
    loaded_at_ = {std::time(nullptr) * 1'000};
    if (context_ && !fresh) log_event(LogSeverity::warn, "tls_not_renewed", {{"text", fresh.error().text}});
    if (fresh) context_ = *fresh;
  }

  std::mutex mutex_;  // for the files and their context
  std::string certificate_, key_;
  std::optional<std::string> version_;
  Status loaded_ = success();
  WallTime loaded_at_;
  TlsContext context_;

  boost::asio::io_context& loop_;
  std::map<std::uint64_t, std::weak_ptr<Pump>> pumps_;
  std::uint64_t last_ = 0;
};

}  // namespace

Result<std::unique_ptr<TlsTerminator>> TlsTerminator::make(boost::asio::io_context& loop,
                                                           const std::string& certificate, const std::string& key) {
  auto terminator = std::make_unique<Terminator>(loop);
  if (auto loaded = terminator->start_with(certificate, key); !loaded) return loaded.error();
  return std::unique_ptr<TlsTerminator>(std::move(terminator));
}

}  // namespace hansa::gateway
