// The texts of a platform's selling prices and earnings.
import type { Texts } from "./area";

export default {
  selling: ["Selling prices", "平台售价"],
  sellingHelp: [
    "Organisations see only these prices. A change holds for runs that are placed afterwards.",
    "企业只能看到这里的售价。修改只对此后分配的运行生效。",
  ],
  sellingRules: ["Margin and storage", "加价与存储"],
  sellingChange: ["Change", "修改"],
  sellingRemove: ["Remove", "移除"],
  sellingMargin: ["Margin on the host's price (%)", "在承载站点价格上加价（%）"],
  sellingReclaimable: ["Off the list for reclaimable runs (%)", "可收回运行的价目表优惠（%）"],
  sellingLoss: ["Offers above the selling price", "高于售价的报价"],
  sellingLossRefused: ["Pass over", "不采用"],
  sellingLossAllowed: ["Take at a loss", "亏损也采用"],
  sellingStorage: ["Storage, a GiB and day", "存储单价（每 GiB 每天）"],
  sellingFree: ["Free storage (GiB)", "免费存储量（GiB）"],
  sellingList: ["Price list", "价目表"],
  sellingListHelp: ["Name a model such as a100, or cpu.", "请填写型号，如 a100 或 cpu。"],
  sellingUnsold: ["Without a margin, other models are not sold.", "未设置加价率时，其他型号不出售。"],
  sellingSetPrice: ["Set a price", "设置售价"],
  sellingPrice: ["Price of a unit-hour", "每卡时或核时售价"],
  sellingDiscounts: ["Discounts", "企业优惠"],
  sellingSetDiscount: ["Give a discount", "设置优惠"],
  sellingDiscount: ["Discount (%)", "优惠（%）"],
  sellingDiscountHelp: [
    "If it exceeds the margin, the organisation's jobs wait, unless you take offers at a loss.",
    "优惠超过加价时，该企业的作业将一直等待，除非允许亏损。",
  ],
  soldToOrganisations: ["Sold to organisations", "对企业的销售"],
  soldHelp: [
    "Sales include {0} for storage. Purchases include {1} at this site's own pools.",
    "销售额含存储费 {0}；采购额含本站资源池的 {1}。",
  ],
  sales: ["Sales", "销售额"],
  purchases: ["Purchases", "采购额"],
  margin: ["Margin", "毛利"],
  storageLine: ["Storage", "存储"],
  storagePrice: ["Storage costs {0} a day for each GiB beyond {1}.", "存储超出 {1} GiB 的部分，每 GiB 每天 {0}。"],
  storageOwed: ["{0} are owed for storage, and will be charged after a top-up.", "存储欠费 {0}，将在充值后扣除。"],
  voucherCoversMargin: ["also on the platform's margin", "含平台加价部分"],
} satisfies Texts;
