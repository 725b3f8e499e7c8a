// clang puts the code of the precompiled header's templates into this object, and leaves it out of all others.
#include "cmake/precompiled/libraries.hpp"
#include "cmake/precompiled/types.hpp"
