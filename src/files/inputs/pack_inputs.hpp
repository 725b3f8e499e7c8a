// Packing a submission's files, by the user's own command.
//
// To upload only what the daemon lacks, the command first packs into a NullSink, which just yields the hashes. It then
// reads the missing chunks again with PackedChunks, which notices if they changed in between.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "hansa/types/bundle.hpp"
#include "hansa/types/result.hpp"
#include "src/files/inputs/find_inputs.hpp"
#include "src/files/pack.hpp"

namespace hansa::staging {

struct PackedInputs {
  Manifest manifest;
  std::map<std::string, std::string> followed;  // as in FoundInputs
  std::vector<std::string> links_followed;
  std::vector<Refused> left_out;
};

// The values of `--input` as globs below `base`. The list is empty if one of them names all of that folder.
Result<std::vector<Glob>> parse_inputs(const std::string& base, const std::vector<std::string>& inputs);

Result<PackedInputs> pack_folder(const std::string& folder, const InputOptions& options, ChunkSink& sink);

// Packs the files, folders and globs of `--input`, absolute or relative to `base`. Each must select something.
Result<PackedInputs> pack_inputs(const std::string& base, const std::vector<std::string>& inputs,
                                 const InputOptions& options, ChunkSink& sink);

// The chunks of a manifest that was packed from `base`, read again.
class PackedChunks {
 public:
  PackedChunks(const std::string& base, const Manifest& manifest,
               const std::map<std::string, std::string>& followed = {});

  Result<std::string> read(const ContentHash& hash) const;

 private:
  struct Place {
    std::string file;
    std::uint64_t offset = 0;
    std::size_t size = 0;
  };
  Result<std::string> read_shared(const ContentHash& hash) const;

  std::map<ContentHash, Place> places_;
  std::map<ContentHash, std::map<std::uint32_t, ContentHash>> parts_;  // of each shared chunk, by offset
};

}  // namespace hansa::staging
