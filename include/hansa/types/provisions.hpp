// Provisions: what a job gets from its own site's system without asking, and so needs of any other host.
//
// Each is written like a label: "zone:Asia/Shanghai", "locale:en_US.utf8", "path:/usr/share/proj/nzgd2kgrid0005.gsb".
// Contract: docs/contributors/protocol/04-handoff.md, H2b.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace hansa {

inline constexpr const char* checks_provisions_label = "hansa:provisions";  // the site declines a job if it lacks one
inline constexpr std::size_t provisions_max = 2'048;

inline constexpr const char* zone_prefix = "zone:";
inline constexpr const char* locale_prefix = "locale:";
// The job names a locale that its own site lacks, so it runs in the C locale there. A host must lack it too.
inline constexpr const char* no_locale_prefix = "no-locale:";
inline constexpr const char* path_prefix = "path:";

// A label, not a provision: the site's srun gives MPI ranks with this plugin of Slurm, as in "mpi:pmix".
inline constexpr const char* mpi_prefix = "mpi:";

inline constexpr const char* zones_folder = "/usr/share/zoneinfo/";
inline constexpr const char* unnamed_zone = "?";  // /etc/localtime is none of the files in zones_folder

// What this site's system gives to jobs. Any thread.
class Provider {
 public:
  virtual ~Provider() = default;

  // Empty if it has them all. Looks at no more than the metadata of local files.
  virtual std::string first_lacking(const std::vector<std::string>& provisions) const = 0;
  // The zone of a job that does not set TZ.
  virtual std::string time_zone() const = 0;
  // The plugin with which a plain srun gives MPI ranks; empty: it gives none.
  virtual std::string mpi_default() const = 0;
};

}  // namespace hansa
