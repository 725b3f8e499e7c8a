// What the command writes: its answer to standard output, errors and remarks to standard error.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace hansa::client {

void print(std::string_view text);
// print() appends to `text` instead, until this is called with a null pointer.
void divert_output(std::string* text);
// 0 when all that was printed so far has arrived, else the errno of the first loss.
int flush_output();
// Clears the write error. Call it when the reader has closed the pipe on purpose, or an error was reported already.
void forget_output_error();

// What messages begin with: "hansa", or the name of one of Slurm's commands.
void set_program_name(std::string name);
const std::string& speaker();

void complain(std::string_view text);

// Prints advice that Slurm's commands would not give. Tools that call those may read both streams as one, so after
// withhold_remarks() the advice is only collected.
void remark(std::string_view text);
void withhold_remarks();
bool withholds_remarks();
const std::vector<std::string>& withheld_remarks();

}  // namespace hansa::client
