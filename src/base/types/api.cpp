#include "hansa/types/api.hpp"

#include "hansa/types/one_of_members.hpp"

namespace hansa {

template class OneOf<HANSA_API_CALLS>;
template class OneOf<HANSA_API_ANSWERS>;

}  // namespace hansa
