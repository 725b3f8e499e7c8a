// The code of toml++, without its assertions. Some wrong texts, such as "[=", break an assertion before the parser
// reports the mistake. With NDEBUG the compiler would assume that the assertions hold.
#undef NDEBUG
#define TOML_ASSERT(condition) static_cast<void>(0)
#define TOML_IMPLEMENTATION
#include <toml++/toml.h>
