#include "tests/sim/aliases.hpp"

namespace hansa::sim {

std::optional<Passage> passage_in(const StoreRecord& record) {
  const auto* document = std::get_if<PutDocument>(&record);
  if (document == nullptr || !document->name.starts_with(passage_documents) || document->bytes.empty())
    return std::nullopt;
  return *decode_passage(document->bytes);
}

std::vector<RunKey> Aliases::names_of(RunKey run) const {
  std::vector names{run};
  for (auto found = stores_.find(run.job.store); found != stores_.end(); found = stores_.find(run.job.store)) {
    run.job.store = found->second;
    names.push_back(run);
  }
  return names;
}

StoreRecord Aliases::at_origin(StoreRecord record) const {
  if (auto* put = std::get_if<PutRun>(&record)) put->record.key = at_origin(put->record.key);
  if (auto* drop = std::get_if<DropRun>(&record)) drop->run = at_origin(drop->run);
  return record;
}

Send Aliases::at_origin(Send send) const {
  std::visit(
      [&]<class Said>(Said& said) {
        if constexpr (requires { said.run.epoch; }) said.run = at_origin(said.run);
        if constexpr (std::same_as<Said, Award>) {
          for (auto& task : said.tasks) task.run = at_origin(task.run);
        }
      },
      send.message);
  return send;
}

}  // namespace hansa::sim
