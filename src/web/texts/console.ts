// The texts of the front page and the operator's console.
import type { Texts } from ".";

export default {
  groupWork: ["Compute", "计算"],
  groupSite: ["Site", "站点管理"],
  groupBusiness: ["Business", "运营"],
  groupAccount: ["Account", "账户"],
  copy: ["Copy", "复制"],
  copied: ["Copied.", "已复制。"],
  shownOnce: ["Copy it now: it is shown only once.", "仅显示一次，请立即复制保存。"],
} satisfies Texts;
