// MountTree: shows files at paths that a root folder lacks, without changing that folder.
//
// Problem: a mount needs a mount point, but the host's folders and a cached image must stay as they are. Overlays would
// do, but not with older kernels, nor above other mounts. Idea: a folder that lacks an entry is rebuilt. A new folder
// takes its place, and its entries are mounted there one by one. Where they are many, links lead to them instead.
//
// The caller has the rights of the job's user, so the tree shows nothing that the job could not reach anyway.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "src/node/run/run_mounts.hpp"

namespace hansa {

class MountTree {
 public:
  // `own` lists the job's folders, where mount points are created directly. A `root` other than "/" is read-only, and
  // "" stands for an empty one.
  MountTree(const std::string& root, std::vector<std::string> own);

  // Call it before add() if the root is a writable overlay. If the folder `closed` must be created, it is read-only.
  void write_to_root(std::string closed);

  // Keeps this path reachable, even through a rebuilt folder that the job may enter but not list.
  void keep(const std::string& path) { kept_.push_back(path); }

  // Add a path before the paths within it. A link among its parents becomes a folder, so that the mount covers nothing
  // that has another name. Returns false if the job's own files are in the way.
  bool add(const Bind& wanted);

  // Follows the links in `path` as the job would, so never out of the root.
  std::string resolved(const std::string& path) const;
  // Where the file at a resolved path is now; empty if it is yet to be made.
  std::string source_of(const std::string& path) const;

  // Creates the new folders in `scratch`. Returns the mounts in order, the root first, or nullopt with errno set.
  std::optional<std::vector<Bind>> build(const std::string& scratch) const;

 private:
  struct Node {
    Bind::Kind kind = Bind::read_only;
    std::string source = {};  // empty: a new folder
    std::string alias = {};   // if set, a symbolic link to this path can replace the mount
  };
  using Nodes = std::map<std::string, Node>;  // by path; the root's is empty

  Nodes::const_iterator around(std::string path) const;
  std::string link_at(const std::string& path) const;
  bool has(const Bind& wanted) const;
  bool is_own(const std::string& folder) const;
  bool is_in_layer(const std::string& folder) const;
  bool make_room(const std::string& path);
  bool make_folder(const std::string& path);
  std::vector<std::filesystem::directory_entry> entries_of(const std::string& source) const;
  void rebuild(const std::string& folder);
  std::string alias_of(const Node& folder);
  bool has_nodes_within(const std::string& folder) const;

  std::string root_;
  std::vector<std::string> own_;
  std::vector<std::string> kept_;
  bool is_layer_ = false;
  std::string closed_;
  Nodes nodes_;
};

}  // namespace hansa
