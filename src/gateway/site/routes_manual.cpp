// The manual and the downloads: the folder `public` beside the programs, which anybody may read.
#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>

#include "messages/manual.hpp"
#include "src/base/os/helper_path.hpp"
#include "src/files/files.hpp"
#include "src/gateway/http/problem.hpp"
#include "src/gateway/routing/routes.hpp"

namespace hansa::gateway {
namespace {

constexpr std::uint64_t public_piece_bytes = 64u << 10;  // what a slow download keeps in memory
constexpr std::uint64_t public_page_bytes_max = 4u << 20;

// Returns null for any other file, which is then sent as a download.
const char* type_of_public_file(std::string_view path) {
  constexpr std::pair<std::string_view, const char*> types[] = {{".html", "text/html; charset=utf-8"},
                                                                {".js", "text/javascript; charset=utf-8"},
                                                                {".css", "text/css; charset=utf-8"},
                                                                {".json", "application/json"},
                                                                {".svg", "image/svg+xml"},
                                                                {".png", "image/png"}};
  for (const auto& [ending, type] : types) {
    if (path.ends_with(ending)) return type;
  }
  return nullptr;
}

HttpResponse no_public_file() {
  return problem(not_found(ReasonCode::public_file_not_found));
}

// The file is kept open, so an upgrade that replaces it does not disturb a running download.
HttpResponse public_download(Fd opened, std::uint64_t bytes) {
  auto more = [file = std::make_shared<Fd>(std::move(opened)), at = std::uint64_t{0}](const Respond& respond) mutable {
    std::string piece;
    if (!staging::read_at(file->get(), at, public_piece_bytes, piece) || piece.empty())
      return respond(no_public_file());
    at += piece.size();
    respond({.body = std::move(piece)});
  };
  return {.content_type = "application/octet-stream", .further_bytes = bytes, .more = std::move(more)};
}

HttpResponse public_file(std::string path) {
  if (path.contains("/.")) return no_public_file();
  if (path.ends_with('/')) path += "index.html";
  Fd file(::open((helper_path("public") + path).c_str(), O_RDONLY | O_CLOEXEC));
  struct stat about {};
  if (!file.valid() || ::fstat(file.get(), &about) != 0) return no_public_file();
  if (S_ISDIR(about.st_mode))  // redirect relatively, since a proxy may serve the site below a path
    return {.status = 301, .headers = "Location: " + path.substr(path.rfind('/') + 1) + "/\r\n"};
  const auto bytes = static_cast<std::uint64_t>(about.st_size);
  const auto* type = type_of_public_file(path);
  if (type == nullptr || bytes > public_page_bytes_max) return public_download(std::move(file), bytes);
  HttpResponse page{.content_type = type, .is_constant = true};
  if (!staging::read_at(file.get(), 0, bytes, page.body)) return no_public_file();
  return page;
}

}  // namespace

void get_public_file(const RouteContext&, HttpRequest request, const PathArguments&, Respond respond) {
  respond(public_file(std::move(request.path)));
}

}  // namespace hansa::gateway
