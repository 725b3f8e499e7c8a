// The centre jiangsu with one passage: from its member taihu to the outer peer gansu.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "hansa/types/centres.hpp"
#include "protocol/centre/passage.hpp"
#include "src/site/centre/passage_index.hpp"

namespace hansa::test {

class OnePassage : public testing::Test {
 protected:
  OnePassage() {
    index_.note_peers({{.site = {"huqiu"}}});
    index_.note({document_of(passage_)});
  }

  Passage passage_of(const SiteName& origin, std::uint64_t number) const {
    Passage passage;
    passage.origin = origin;
    passage.host = gansu_;
    passage.run.job.store.bytes.fill(7);
    passage.run.job.number = number;
    passage.request.edit().user = "ana";
    passage.alias = make_alias({}, {});
    passage.user_at_host = "u0123456789";
    passage.pool = "cn/west:cpu";
    passage.is_outward = true;
    return passage;
  }

  const SiteName jiangsu_{"jiangsu"}, taihu_{"taihu"}, gansu_{"gansu"};
  const Passage passage_ = passage_of(taihu_, 17);
  const RunKey at_origin_ = passage_.run, at_host_ = passage_.run_at_host();
  PassageIndex index_{"cn/east", {}};
};

}  // namespace hansa::test
