#include "src/site/staging/run_files/run_tree.hpp"

#include <fcntl.h>

#include <cerrno>
#include <utility>

#include "src/files/beneath.hpp"

namespace hansa::staging {

Result<RunTree> RunTree::open(const std::string& work_folder) {
  RunTree tree;
  if (work_folder.empty()) return tree;
  auto work = open_folder(work_folder);
  if (!work) return work.error();
  tree.path_ = work_folder;
  tree.work_ = std::move(*work);
  tree.record_ = LayerRecord::read_beside(work_folder);
  if (!tree.record_) return tree;
  if (auto layer = open_folder(tree.record_->layer)) tree.layer_ = std::move(*layer);
  return tree;
}

int RunTree::root_of(const std::string& file) const {
  const bool is_unchanged = record_ && !record_->listed.contains(file);
  return is_unchanged && open_beneath(layer_.get(), file, O_PATH).valid() ? layer_.get() : work_.get();
}

RunTree::Entries RunTree::entries_of(const std::string& folder) const {
  const auto open_in = [&](const Fd& root) {
    return open_beneath(root.get(), folder.empty() ? "." : folder, O_RDONLY | O_DIRECTORY);
  };
  Entries entries;
  if (layer_.valid()) entries.in_layer = open_in(layer_);
  entries.in_work = open_in(work_);
  if (!entries.in_work.valid() && !entries.in_layer.valid()) entries.error = errno;
  for (const auto& name : names_in(entries.in_work.get())) entries.parents[name] = entries.in_work.get();
  if (!record_) return entries;
  const auto prefix = folder.empty() ? "" : folder + '/';
  for (const auto& name : names_in(entries.in_layer.get())) {
    if (!record_->listed.contains(prefix + name)) entries.parents[name] = entries.in_layer.get();
  }
  return entries;
}

}  // namespace hansa::staging
