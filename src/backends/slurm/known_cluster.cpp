#include "src/backends/slurm/known_cluster.hpp"

#include "protocol/wire/codec.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/node/run/run_files.hpp"

namespace hansa {
namespace {

constexpr const char* known_pools_file = ".pools";
constexpr const char* known_configuration_file = ".slurm-configuration";

std::string recall_file(const std::string& folder, const char* name) {
  constexpr std::size_t bytes_max = std::size_t{256} << 20;
  return read_file_at(open_folder(folder).get(), name, bytes_max).value_or("");
}

void remember_file(const std::string& folder, const char* name, const std::string& text) {
  if (recall_file(folder, name) != text) replace_file(folder + "/" + name, text, {.is_synced = true});
}

std::string text_of_partition(const SlurmPool& known) {
  FieldText out;
  out.add("partition", known.partition);
  out.add("gres", known.gres);
  out.add("mixed", std::int64_t{known.mixed ? 1 : 0});
  for (const auto& name : known.derived_from) out.add("derived_from", name);
  for (const auto& name : known.nodes) out.add("node", name);
  for (const auto& name : known.features) out.add("feature", name);
  return out.text();
}

}  // namespace

SlurmPools recall_pools(const std::string& runs_folder) {
  const auto all = FieldText::parse(recall_file(runs_folder, known_pools_file)).value_or(FieldText());
  const auto offer = decode<SiteRecord>(all.find("offer"));
  const auto partitions = all.all("partition");
  if (!offer || offer->pools.size() != partitions.size()) return {};
  SlurmPools pools{.pools = offer->pools, .partitions = {}, .labels = offer->labels};
  for (auto& pool : pools.pools) {
    const auto in = FieldText::parse(partitions[pools.partitions.size()]).value_or(FieldText());
    pool.derived_from = in.all("derived_from");
    const auto features = in.all("feature");
    pools.partitions.push_back({.pool = pool.name,
                                .partition = std::string(in.find("partition")),
                                .gres = std::string(in.find("gres")),
                                .nodes = in.all("node"),
                                .mixed = in.number("mixed") != 0,
                                .features = {features.begin(), features.end()},
                                .derived_from = pool.derived_from});
  }
  return pools;
}

std::string recall_configuration(const std::string& runs_folder) {
  return recall_file(runs_folder, known_configuration_file);
}

// The pools are wrapped in a SiteRecord, because they have no encoding of their own.
void remember_pools(const std::string& runs_folder, const SlurmPools& pools) {
  if (!pools.declared.empty() || pools.pools.empty()) return;
  FieldText out;
  out.add("offer", encode(SiteRecord{.site = {"slurm"}, .labels = pools.labels, .pools = pools.pools}));
  for (const auto& known : pools.partitions) out.add("partition", text_of_partition(known));
  remember_file(runs_folder, known_pools_file, out.text());
}

void remember_configuration(const std::string& runs_folder, const std::string& configuration) {
  if (!configuration.empty()) remember_file(runs_folder, known_configuration_file, configuration);
}

}  // namespace hansa
