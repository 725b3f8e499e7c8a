// Whether a journal lies where it was written, or is a copy.
//
// Somebody may put an older copy of the state folder back, or start a second site with it, and the files' contents
// don't show that. So the journal records its own file's inode and creation time: its "place". A copy has another
// place, while moving a folder within its file system keeps it.
//
// This misses a snapshot of the whole disk or machine, and a file that was overwritten in place. Peers detect those
// (JournalMarks).
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "hansa/types/ids.hpp"
#include "hansa/types/result.hpp"

namespace hansa {

// Empty if the journal's file can't be examined.
std::string place_of_journal(const std::filesystem::path& state_folder);

// Whether a journal that has `recorded` one place and is `now` at another is a copy. False if either is unknown.
bool is_copied(std::string_view recorded, std::string_view now);

// An operator confirms that the journal was moved here, and is not a copy. The site must be down.
Status accept_moved_journal(const std::filesystem::path& state_folder);

// Lets a restored journal start again after it was held because its original still ran. The site must be down.
Status release_held_journal(const std::filesystem::path& state_folder);

// The names of jobs' files contain the store id. Hard-links the files of `former` under names with `fresh`; staging
// removes the old names later. Returns false if the folder has no files of jobs.
bool link_job_files(const std::filesystem::path& state_folder, const StoreId& former, const StoreId& fresh);

}  // namespace hansa
