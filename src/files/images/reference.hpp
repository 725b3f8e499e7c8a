// The name of an image, as Docker, skopeo and Pyxis spell it.
#pragma once

#include <string>
#include <string_view>

#include "hansa/types/result.hpp"

namespace hansa::images {

// "saved:NAME" is an image that the site keeps for its user.
inline constexpr std::string_view saved_prefix = "saved:";
// "listed:NAME" is an image of the operator's list.
inline constexpr std::string_view listed_prefix = "listed:";

struct Reference {
  std::string transport =
      "docker";          // or "oci-archive", "docker-archive", "squashfs", and "oci" for an unpacked archive
  std::string registry;  // "docker.io"; empty for an archive
  std::string path;      // "library/python", or the archive's file
  std::string tag;       // in an archive: which of its images
  std::string digest;    // "sha256:…"; it wins over the tag

  bool is_archive() const { return registry.empty(); }
  bool is_squash_file() const { return transport == "squashfs"; }
  bool is_on_loopback() const;
  // The name that policy rules match: "docker.io/library/python", or "archive/" and the file's name.
  std::string repository() const;
  // For people and policies: the repository, then the tag and digest that it has.
  std::string name() const;
  // Whether fetching this reference could have produced the image whose name() is `fetched`.
  bool means(std::string_view fetched) const;
  // The reference in skopeo's syntax, such as "docker://docker.io/library/python:3.12".
  std::string source() const;

  bool operator==(const Reference&) const = default;
};

// "python:3.12", "docker://nvcr.io/nvidia/pytorch@sha256:…", "nvcr.io#nvidia/pytorch:24.01", "oci-archive:FILE[:TAG]",
// "FILE.sif", "FILE.sqsh".
Result<Reference> parse_reference(std::string_view text);

bool is_digest(std::string_view text);
std::string digest_of(std::string_view bytes);

}  // namespace hansa::images
