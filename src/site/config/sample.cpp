// The commented file, written from the same description that reads it.
#include <sstream>

#include "src/site/config/setting.hpp"
#include "src/site/config/tables.hpp"

namespace hansa {
namespace {

constexpr std::size_t line_width = 110;

constexpr std::string_view sample_head =
    "# The configuration of one Hansa site. Start its daemon with 'hansad --config' and the path of this file.\n"
    "# A key behind '#' has its default value. The daemon refuses to start on an unknown key or a bad value and names\n"
    "# it. 'hansa reload' takes up the [[peer]] tables, the policy and some keys, and lists what needs a restart.\n";

constexpr std::string_view pool_words =
    "\n# Pools of equal nodes, one [[pool]] table each. Its keys:\n"
    "#   name, nodes (how many), model (of the accelerators)\n"
    "#   accelerators, cpus, memory_gb: of one node\n"
    "#   tflops (FP16), price (per hour), watts (under load): of one accelerator, or of one core in a CPU pool\n"
    "#   gpu_memory_gb: of one accelerator; by default what the site measures\n"
    "#   architecture: x86_64, aarch64, ...; by default that of this machine\n"
    "# The process backend does not check these values against the machine. A site without pools submits jobs and\n"
    "# runs none. Under Slurm, each partition is a pool when none is declared.\n";

constexpr std::string_view dataset_words =
    "\n# Data sets that are stored at this site. Jobs ask for them by name (--dataset imagenet). Jobs must be able to\n"
    "# read the path; the size is shown to people. Other sites learn the names only.\n"
    "# imagenet = { path = \"/data/imagenet\", size = \"150GiB\" }\n"
    "[datasets]\n";

constexpr std::string_view peer_words =
    "\n# Other sites that this site knows without a federation, one [[peer]] table each. Its keys:\n"
    "#   name, transport_key, identity_key\n"
    "#   endpoints, bulk_endpoints: where to connect to it; both empty if the peer only dials out\n"
    "#   outer = true: the peer is the centre of another federation; only a centre has such peers\n"
    "# 'hansad --peer' with this file prints the table of this site for other operators.\n";

// The table itself makes a site a centre, so other sites get it only as a comment.
constexpr std::string_view centre_example =
    "\n# A centre joins its federation to others. It has no pools, and adds a margin to the price of each job that it\n"
    "# passes on: from 0 to 1, where 0.1 is a tenth. These two lines make a site a centre at its next start:\n"
    "#   [centre]\n"
    "#   margin = 0.1\n";

std::string table_words(const std::string& table) {
  if (table == "billing")
    return "\n# Budgets, charges and bills. Prices and credit limits are in the policy.\n[billing]\n";
  if (table == "platform") return "\n# The public platform, where organisations sign in and compute.\n[platform]\n";
  if (table == "backend") return "\n# The backend that runs jobs.\n[backend]\n";
  for (const auto& kind : backend_kinds()) {
    if (table != kind.name) continue;
    return std::string("\n# Used only if backend.kind is \"").append(table).append("\".\n[").append(table) + "]\n";
  }
  if (table == "images") return "\n# Container images. The policy says which of them this site takes.\n[images]\n";
  if (table == "volumes") return "\n# Volumes: the images, environments and data sets that jobs bring.\n[volumes]\n";
  if (table == "backup") return "\n# Automatic backups. hansa reload takes up these keys.\n[backup]\n";
  if (table == "gossip") return "\n# Gossip: how sites learn of each other and detect failures.\n[gossip]\n";
  if (table == "centre") return "\n# This site is a centre: it joins its federation to others.\n[centre]\n";
  if (table == "link") return "\n# Connections to other sites.\n[link]\n";
  if (table == "placement")
    return "\n# How this site chooses where its jobs run, and how it bids for jobs of others.\n[placement]\n";
  return "\n# The most that this site accepts, and how long it keeps finished work.\n[" + table + "]\n";
}

// `text` as comment lines of a readable width.
std::string comment(const std::string& text) {
  std::istringstream words(text);
  std::string made;
  std::string line = "#";
  for (std::string word; words >> word;) {
    if (line.size() + 1 + word.size() > line_width) {
      made += line + '\n';
      line.resize(1);  // the mark alone
    }
    line += ' ' + word;
  }
  return made + line + '\n';
}

std::string written(const Setting& setting, const SiteConfig& config, const SiteConfig& defaults) {
  const auto value = setting.write(config);
  const bool is_default = !setting.always_written && value == setting.write(defaults);
  auto text = comment(setting.meaning + " Allowed: " + to_text(setting.allowed) + '.');
  if (is_default) text += '#';
  text += setting.key;
  text += " = ";
  text += value;
  text += '\n';
  return text;
}

}  // namespace

std::string sample_config(const SiteConfig& config) {
  const auto defaults = default_config(config.folder);
  std::string text(sample_head);
  std::string table;
  for (const auto& setting : all_settings()) {
    if (setting.table == "centre" && !config.centre_margin) continue;
    if (setting.table != table) {
      text += table_words(setting.table);
    } else {
      text += '\n';
    }
    text += written(setting, config, defaults);
    table = setting.table;
  }
  text += pool_words;
  for (const auto& pool : config.pools) text += '\n' + write_pool(pool);
  if (!config.centre_margin) text += centre_example;
  text += dataset_words;
  for (const auto& dataset : config.datasets) text += write_dataset(dataset);
  text += peer_words;
  for (const auto& peer : config.peers) text += '\n' + peer_table(peer);
  return text;
}

}  // namespace hansa
