#include "src/files/volumes/rclone_bucket.hpp"

#include <sstream>

#include "src/files/files.hpp"

namespace hansa::staging {

// rclone's name for the provider. The listed ones want the bucket in the host name; the others want it in the path.
static std::string provider_at(const std::string& endpoint) {
  constexpr std::pair<const char*, const char*> providers[] = {{".amazonaws.com", "AWS"},
                                                               {".aliyuncs.com", "Alibaba"},
                                                               {".myqcloud.com", "TencentCOS"},
                                                               {".myhuaweicloud.com", "HuaweiOBS"}};
  for (const auto& [domain, name] : providers) {
    if (endpoint.find(domain) != endpoint.npos) return name;
  }
  return endpoint.empty() ? "AWS" : "Other";
}

std::vector<std::string> rclone_variables(const BucketAccess& access) {
  return {"TZ=UTC",
          "AWS_EC2_METADATA_DISABLED=true",
          "RCLONE_CONFIG=/dev/null",
          "RCLONE_LOW_LEVEL_RETRIES=4",
          "RCLONE_USE_SERVER_MODTIME=true",
          "RCLONE_S3_ENV_AUTH=false",
          "RCLONE_S3_PROVIDER=" + provider_at(access.address.endpoint),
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
