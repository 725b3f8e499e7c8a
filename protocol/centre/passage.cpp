#include "protocol/centre/passage.hpp"

#include "hansa/invariant.hpp"
#include "protocol/wire/decoder.hpp"
#include "protocol/wire/encoder.hpp"

namespace hansa {

Shared<JobRequest> summary_of(Shared<JobRequest> request) {
  auto& summary = request.edit();
  summary.volumes.clear();
  summary.system = {};
  summary.wishes.programs.clear();
  summary.wishes.provisions.clear();
  return request;
}

Passage as_awarded(const Passage& passage) {
  return {.origin = passage.origin,
          .origin_key = passage.origin_key,
          .run = passage.run,
          .request = passage.request,
          .sold = passage.sold,
          .host = passage.host,
          .alias = passage.alias,
          .user_at_host = passage.user_at_host,
          .bid = passage.bid,
          .bought = passage.bought,
          .pool = passage.pool,
          .is_outward = passage.is_outward,
          .awarded_at = passage.awarded_at,
          .gets_system = passage.gets_system,
          .owes_charge = passage.sold->terms.exists()};
}

std::string encode(const Passage& passage) {
  wire::Encoder encoder(1'024);
  encoder.put(passage);
  return std::move(encoder).take();
}

Result<Passage> decode_passage(std::string_view bytes) {
  return wire::decode_value<Passage>(bytes, wire::own_bounds, "a passage");
}

PutDocument no_document_of(const Passage& passage) {
  return {.name = std::string(passage_documents) + file_name(passage.run), .bytes = {}};
}

PutDocument document_of(const Passage& passage) {
  auto document = no_document_of(passage);
  document.bytes = encode(passage);
  return document;
}

std::vector<Passage> passages_in(const std::map<std::string, std::string>& documents) {
  std::vector<Passage> passages;
  for (auto at = documents.lower_bound(std::string(passage_documents));
       at != documents.end() && at->first.starts_with(passage_documents); ++at) {
    auto passage = decode_passage(at->second);
    invariant(passage.ok(), "a centre's passages are readable", JobId{});
    passages.push_back(std::move(*passage));
  }
  return passages;
}

}  // namespace hansa
