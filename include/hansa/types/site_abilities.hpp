// Labels by which a daemon announces what it can do. Older releases lack them, and so never get a job that needs one.
#pragma once

#include <string>
#include <string_view>

namespace hansa {

inline constexpr std::string_view ability_prefix = "hansa:";
inline constexpr const char* merges_label = "hansa:merge";       // lists what a job deleted, for the write-back
inline constexpr const char* hands_on_label = "hansa:hands-on";  // collects all files of a job that runs again
inline constexpr const char* sponsor_votes_label = "hansa:sponsor-votes";
inline constexpr const char* variants_label = "hansa:variants";
inline constexpr const char* isolates_label = "hansa:isolates";  // a guest reaches no files or processes of another
inline constexpr const char* glibc_label = "hansa:glibc";        // followed by the version: "=2.36"
inline constexpr const char* separate_network_label = "hansa:separate-network";  // no guest reaches another's ports
inline constexpr std::string_view interpreter_prefix = "hansa:interpreter:";

inline constexpr const char* setup_label = "hansa:setup";  // setup lines, --container-workdir, a SIF file's variables
inline constexpr const char* writable_images_label = "hansa:writable-images";
inline constexpr const char* root_inside_label = "hansa:root-inside";
inline constexpr const char* system_packages_label = "hansa:system-packages";  // apt works in its images
inline constexpr const char* disk_size_label = "hansa:disk-size";  // it gives a job the disk space that it asks for
inline constexpr const char* entrypoint_label = "hansa:entrypoint";
inline constexpr const char* apptainer_label = "hansa:apptainer";  // a guest can call Apptainer itself

inline constexpr const char* reach_label = "hansa:reach";  // users can open a shell or port in jobs, if policy allows

// Two abilities: to mount single files of a job's software, and to load environment modules that came with the job.
inline constexpr const char* environment_files_label = "hansa:environment-files";
inline constexpr const char* brought_modules_label = "hansa:brought-modules";
// A volume is always a folder. To mount a single file, a job sends a volume that holds the file under this name.
inline constexpr const char* single_file_name = ".hansa-file";

// The host knows which programs guests have, and declines a job that calls another. Operators add "program:povray".
inline constexpr const char* lists_programs_label = "hansa:programs";
inline constexpr std::string_view program_prefix = "program:";

// Variables by which the `hansa` command passes lists to the job's wrapper. Each line has two tab-separated fields.
inline constexpr const char* system_files_variable = "HANSA_SYSTEM_FILES";  // a package or font, and a file of it
inline constexpr const char* links_variable = "HANSA_LINKS";  // a link in the job's folder, and its target in a mount
inline constexpr const char* makes_links_label = "hansa:links";

// "python", "python3", "python3.11"
inline bool is_python_name(std::string_view name) {
  return name.starts_with("python") && name.find_first_not_of("0123456789.", 6) == name.npos;
}

// Announces a system program and the file that its link resolves to: "hansa:interpreter:/usr/bin/python3=python3.11".
inline std::string interpreter_label(std::string_view path, std::string_view real_name) {
  return std::string(interpreter_prefix).append(path).append("=").append(real_name);
}

}  // namespace hansa
