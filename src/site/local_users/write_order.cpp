#include "src/site/local_users/write_order.hpp"

#include <sstream>

#include "protocol/wire/codec.hpp"

namespace hansa {

FieldText write_order(const staging::WriteBack& plan) {
  FieldText order;
  order.add("job", plan.job);
  order.add("sent", encode(plan.sent));
  order.add("results", encode(plan.results));
  order.add("stdout", plan.stdout_file);
  order.add("stderr", plan.stderr_file);
  order.add("replace_before_ns", plan.streams_replace_before_ns);
  order.add("appends", plan.appends_streams);
  order.add("log_lines", plan.log_lines);
  order.add("home_folder", plan.home_folder);
  order.add("umask", std::int64_t{plan.umask});
  order.add("group", plan.group);
  for (const auto& name : plan.appended_names) order.add("appended_name", name);
  for (const auto& name : plan.extended_names) order.add("extended_name", name);
  order.add("joins_only_tables", plan.joins_only_tables);
  for (const auto& note : plan.notes) order.add("note", note);
  return order;
}

Result<staging::WriteBack> read_write_order(const FieldText& order) {
  auto sent = decode_long_manifest(order.find("sent"));
  auto results = decode_long_manifest(order.find("results"));
  if (!sent || !results) return (sent ? results : sent).error();
  return staging::WriteBack{.folder = std::string(order.find("folder")),
                            .job = std::string(order.find("job")),
                            .sent = std::move(*sent),
                            .results = std::move(*results),
                            .stdout_file = std::string(order.find("stdout")),
                            .stderr_file = std::string(order.find("stderr")),
                            .streams_replace_before_ns = order.number("replace_before_ns"),
                            .is_strict = order.number("strict") != 0,
                            .appends_streams = order.number("appends") != 0,
                            .log_lines = std::string(order.find("log_lines")),
                            .home_folder = std::string(order.find("home_folder")),
                            .umask = static_cast<std::uint32_t>(order.number("umask") & 077),
                            .group = order.number("group"),
                            .appended_names = order.all("appended_name"),
                            .extended_names = order.all("extended_name"),
                            .joins_only_tables = order.number("joins_only_tables") != 0,
                            .notes = order.all("note")};
}

FieldText open_files_text(const staging::OpenFiles& files) {
  std::ostringstream lines;
  for (const auto& [id, writing] : files)
    lines << id.first << ' ' << id.second << ' ' << static_cast<int>(writing) << '\n';
  FieldText text;
  text.add("open_files", lines.str());
  return text;
}

staging::OpenFiles read_open_files(const FieldText& text) {
  std::istringstream lines{std::string(text.find("open_files"))};
  staging::OpenFiles files;
  staging::FileId id;
  for (int writing = 0; lines >> id.first >> id.second >> writing;) files[id] = static_cast<staging::Writing>(writing);
  return files;
}

}  // namespace hansa
