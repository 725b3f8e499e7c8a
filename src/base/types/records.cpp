#include "hansa/types/records.hpp"

#include "hansa/types/one_of_members.hpp"

namespace hansa {

template class OneOf<HANSA_STORE_RECORDS>;

}  // namespace hansa
