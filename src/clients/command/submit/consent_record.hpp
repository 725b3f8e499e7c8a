// A file that lists the outside files and folders which a user has agreed to send.
#pragma once

#include <map>
#include <set>
#include <string>

#include "hansa/types/result.hpp"

namespace hansa::client {

using Consent = std::map<std::string, bool>;  // by real path: whether results may be written there

bool covers(const Consent& consent, const std::string& real, bool is_written);

// A damaged record counts as no consent.
class ConsentRecord {
 public:
  explicit ConsentRecord(std::string path) : path_(std::move(path)) {}

  bool exists() const;
  Consent as_given() const;
  // The files of settings that have gained a password or key since the user agreed. That ends the consent for them.
  std::set<std::string> settings_with_new_keys() const;
  Consent in_force() const;

  // `project` only tells a reader of the file where the user agreed last.
  Status add(const Consent& agreed, const std::string& project) const;
  // False if there was no record.
  bool remove() const;

 private:
  std::string path_;
};

// Whether the path has keys by its name, or is a small file or folder with a password in it.
bool has_keys(const std::string& path);

Status write_record(const std::string& path, const std::string& text);

}  // namespace hansa::client
