#include "src/files/volumes/rclone_bucket.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <sstream>

#include "messages/datasets.hpp"
#include "src/files/files.hpp"

namespace hansa::staging {

// Returns the S3 error code of a request that the store has refused, such as "AccessDenied"; else an empty text.
static std::string refusal_code_in(const std::string& printed) {
  const auto has_status = [&](const char* digits) {
    return printed.contains(std::string("status code: ") + digits) ||
           printed.contains(std::string("StatusCode: ") + digits);
  };
  if (!has_status("400") && !has_status("401") && !has_status("403")) return {};
  std::string code;
  std::istringstream words(printed);
  for (std::string word; words >> word;) {
    const bool is_code =
        word.size() > 4 && word.size() < 64 && word.ends_with(':') &&
        std::isupper(static_cast<unsigned char>(word[0])) != 0 &&
        word.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz.") == word.size() - 1;
    if (is_code &&
        !std::ranges::contains(
            std::array<std::string_view, 6>{"StatusCode:", "RequestID:", "HostID:", "ListJSON:", "NOTICE:", "ERROR:"},
            word))
      code = word.substr(0, word.size() - 1);
  }
  return code;
}

static bool refuses_key(std::string_view code) {
  return code == "InvalidAccessKeyId" || code == "SignatureDoesNotMatch" || code == "AccessDenied" ||
         code == "Forbidden";
}

// If both styles fail, the better one is that in which the store got as far as the key or the bucket.
BucketStyle find_bucket_style(const std::string& endpoint, const std::string& place, const TryRclone& run) {
  const auto name = endpoint.substr(endpoint.contains("//") ? endpoint.find("//") + 2 : 0);
  if (name.empty()) return BucketStyle::in_host_name;
  if (name.starts_with('[') || name.find_first_not_of("0123456789.:/") == std::string::npos)
    return BucketStyle::in_path;
  const auto ask = [&](BucketStyle style) {
    return run(style, {"lsf", "--quiet", "--low-level-retries=2", "--contimeout=10s",
                       place + (place.ends_with('/') ? "" : "/") + ".hansa/"});
  };
  const auto was_understood = [](const Status& asked) {
    return asked.error().text.contains("directory not found") || refuses_key(refusal_code_in(asked.error().text));
  };
  const auto in_path = ask(BucketStyle::in_path);
  if (in_path) return BucketStyle::in_path;
  const auto in_name = ask(BucketStyle::in_host_name);
  return in_name || (was_understood(in_name) && !was_understood(in_path)) ? BucketStyle::in_host_name
                                                                          : BucketStyle::in_path;
}

const char* forces_path(BucketStyle style) {
  return style == BucketStyle::in_path ? "true" : "false";
}

bool is_rclone_new_enough(const std::string& version) {
  const auto at = version.find_first_of("0123456789");
  return at != std::string::npos && ::strverscmp(&version[at], oldest_rclone) >= 0;
}

std::vector<std::string> rclone_variables(const BucketAccess& access, BucketStyle style) {
  return {"TZ=UTC",
          "AWS_EC2_METADATA_DISABLED=true",
          "RCLONE_CONFIG=/dev/null",
          "RCLONE_LOW_LEVEL_RETRIES=4",
          "RCLONE_USE_SERVER_MODTIME=true",
          "RCLONE_S3_ENV_AUTH=false",
          access.address.endpoint.empty() ? "RCLONE_S3_PROVIDER=AWS" : "RCLONE_S3_PROVIDER=Other",
          std::string("RCLONE_S3_FORCE_PATH_STYLE=") + forces_path(style),
          "RCLONE_S3_ENDPOINT=" + access.address.endpoint,
          "RCLONE_S3_REGION=" + access.address.region,
          "RCLONE_S3_ACCESS_KEY_ID=" + access.key.id,
          "RCLONE_S3_SECRET_ACCESS_KEY=" + access.key.secret};
}

// The final slash keeps rclone from taking the prefix for a single object.
std::string rclone_place(const BucketAddress& address) {
  return ":s3:" + address.bucket + "/" + address.prefix + (address.prefix.empty() ? "" : "/");
}

std::vector<std::string> rclone_listing() {
  return {"lsjson", "--recursive", "--files-only", "--no-mimetype", "--hash"};
}

std::vector<std::string> rclone_copying(const std::string& place, const std::string& folder, bool with_checksums) {
  std::vector<std::string> words{"copy",
                                 "--quiet",
                                 place,
                                 folder,
                                 "--retries=1",
                                 "--transfers=16",
                                 "--buffer-size=4M",
                                 "--modify-window=999ms",
                                 "--no-unicode-normalization"};
  if (!with_checksums) words.emplace_back("--ignore-checksum");
  return words;
}

// A refusal with another code may concern only this host. The origin fails the job if a second host reports it too.
Error bucket_failure(const std::string& printed, const BucketAccess& access) {
  const auto place = access.address.url();
  const auto code = refusal_code_in(printed);
  if (printed.contains("restore first") || code == "InvalidObjectState")
    return refusal({ReasonCode::objects_archived, {{"place", place}}});
  if (refuses_key(code)) return refusal({ReasonCode::objects_refused, {{"place", place}, {"said", code}}});
  if (printed.contains("corrupted on transfer: md5")) return refusal({ReasonCode::objects_damaged, {{"place", place}}});
  if (!code.empty()) return internal_error({ReasonCode::objects_withheld, {{"place", place}, {"said", code}}});
  return make_error(
      printed.contains("directory not found") ? ErrorKind::refused : ErrorKind::internal,
      {ReasonCode::objects_not_fetched, {{"place", place}, {"said", rclone_complaint(printed, access.key)}}});
}

std::string rclone_complaint(std::string printed, const BucketKey& key) {
  for (const auto& part : {key.secret, key.id}) {
    for (auto at = part.empty() ? printed.npos : printed.find(part); at != printed.npos; at = printed.find(part, at))
      printed.replace(at, part.size(), "…");
  }
  constexpr std::size_t date_bytes = sizeof "2026/01/31 12:00:00";
  std::string last;
  std::istringstream lines(printed);
  for (std::string line; std::getline(lines >> std::ws, line);) {
    const bool is_dated = line.size() > date_bytes && line[4] == '/' && line[13] == ':';
    if (is_dated) last.clear();
    last += (last.empty() ? "" : " ") + line.substr(is_dated ? date_bytes : 0);
  }
  return shown_path(last, 400);
}

}  // namespace hansa::staging
