// Whether a journal lies where it was written, or is a copy.
//
// Problem: somebody puts an older copy of the state folder back, or starts a second site with it. Nothing in the files
// shows that. Idea: the journal holds the number of its own file and the time at which that file was made. A copy is
// another file. To move a folder within its filesystem changes neither.
//
// Peers show what this can't see (JournalMarks): a snapshot of the whole disk or machine, and a file that was
// overwritten in place.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "hansa/types/ids.hpp"
#include "hansa/types/result.hpp"

namespace hansa {

// Empty when the system doesn't say.
std::string place_of_journal(const std::filesystem::path& state_folder);

// Whether a journal that recorded `recorded` and lies at `now` is a copy. An empty one says nothing.
bool is_copied(std::string_view recorded, std::string_view now);

// After a copied folder was checked by an operator: its journal is no copy, but was moved here. The site must be down.
Status accept_moved_journal(const std::filesystem::path& state_folder);

// Lets a restored journal start again that was held because its original still ran. The site must be down.
Status release_held_journal(const std::filesystem::path& state_folder);

// The files of jobs are named by the store. Gives those of `former` names of `fresh` as well; staging removes the old
// names. False when the folder has no files of jobs.
bool rename_job_files(const std::filesystem::path& state_folder, const StoreId& former, const StoreId& fresh);

}  // namespace hansa
