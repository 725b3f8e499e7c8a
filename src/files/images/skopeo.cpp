#include "src/files/images/skopeo.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "messages/images.hpp"
#include "src/files/images/file_tree.hpp"
#include "src/files/images/tool.hpp"

namespace hansa::images {
namespace {

// Whether a thread is in disk sleep. Syncing a large layer may take minutes, and must not count as a silent registry.
bool waits_for_disk(pid_t pid) {
  std::error_code error;
  for (std::filesystem::directory_iterator thread("/proc/" + std::to_string(pid) + "/task", error), end; thread != end;
       thread.increment(error)) {
    std::string line;
    std::getline(std::ifstream(thread->path() / "stat"), line);
    if (line.contains(") D ")) return true;
  }
  return false;
}

// Ends skopeo when the registry falls silent or sends too much.
struct DownloadWatch {
  const Skopeo& skopeo;
  std::chrono::seconds patience;
  std::string layout;  // empty: nothing is downloaded
  std::uint64_t expected_bytes = 0;
  std::uint64_t bytes = 0;
  std::chrono::steady_clock::time_point heard = std::chrono::steady_clock::now();

  Status operator()(pid_t pid) {
    const auto now = std::chrono::steady_clock::now();
    const auto size = measure_tree(layout);
    if (size && std::exchange(bytes, size->bytes) != size->bytes) heard = now;
    if (skopeo.image.is_archive() || (now > heard + patience / 2 && waits_for_disk(pid))) heard = now;
    if (now > heard + patience) {
      return unreachable(
          {ReasonCode::image_registry_silent, {{"registry", skopeo.image.registry}, {"waited_s", Duration(patience)}}});
    }
    if (const auto most = skopeo.options.bytes_max; bytes / 2 > most)  // a layer may grow when it is compressed anew
      return refusal({ReasonCode::image_too_large, {{"bytes", bytes}, {"most_bytes", most}}});
    return skopeo.options.progress(std::min(bytes, expected_bytes), expected_bytes);
  }
};

// `side` is the prefix of the options for the source image: "--" for inspect, "--src-" for copy.
std::vector<std::string> skopeo_words(const Skopeo& skopeo, const char* verb, const std::string& side) {
  std::vector<std::string> words{"skopeo", "--tmpdir", skopeo.work};
  if (const auto& platform = skopeo.platform; !platform.empty())
    words.push_back("--override-arch=" + platform.substr(platform.find('/') + 1));
  words.emplace_back(verb);
  if (skopeo.image.is_on_loopback()) words.push_back(side + "tls-verify=false");  // as Docker does
  if (!skopeo.options.login_option.empty()) words.push_back(side + skopeo.options.login_option);
  words.push_back(skopeo.image.source());
  return words;
}

Result<std::string> run_skopeo(std::vector<std::string> words, const DownloadWatch& watch) {
  auto ran = run_tool({.words = std::move(words), .environment = watch.skopeo.options.environment, .watch = watch});
  if (!ran) return ran.error();
  if (ran->succeeded) return std::move(ran->output);
  return refusal({ReasonCode::image_not_fetched, {{"image", watch.skopeo.image.name()}, {"error", ran->complaint}}});
}

Result<std::string> inspect(const Skopeo& skopeo, std::initializer_list<std::string> what) {
  auto words = skopeo_words(skopeo, "inspect", "--");
  words.insert(words.end() - 1, what);
  return run_skopeo(std::move(words), {.skopeo = skopeo, .patience = skopeo.options.patience});
}

}  // namespace

Result<std::string> Skopeo::manifest() const {
  return inspect(*this, {"--raw"});
}

Result<std::string> Skopeo::config() const {
  return inspect(*this, {"--raw", "--config"});
}

// umoci reads plain and gzip layers, so zstd layers become gzip. Plain ones stay: chunks are compressed anyway.
Status Skopeo::copy(const ImageManifest& expected, const std::string& layout) const {
  auto words = skopeo_words(*this, "copy", "--src-");
  words.insert(words.end() - 1, {"--quiet", "--remove-signatures", "--retry-times=2",
                                 image.transport == "docker-archive" ? "--dest-oci-accept-uncompressed-layers"
                                                                     : "--dest-compress-format=gzip"});
  words.push_back("oci:" + layout + ":image");
  const auto copied = run_skopeo(
      std::move(words),
      {.skopeo = *this, .patience = 3 * options.patience, .layout = layout, .expected_bytes = expected.bytes()});
  return copied ? success() : Status(copied.error());
}

}  // namespace hansa::images
