import type { Texts } from "./area";

export default {
  centre: ["Centre", "调度中心"],
  outerCentre: ["Outer centre", "外部调度中心"],
  summedPools: ["Pools behind this centre, as sums", "该调度中心后面的资源池（汇总）"],
  regionThrough: ["{0} through {1}", "{0}（经 {1}）"],
  otherRegions: ["Other regions", "其他区域"],
  otherRegionsHelp: ["Sums from centres, apart from this federation's figures.", "调度中心提供的汇总，不计入本联盟的数字。"],
  freeOfAll: ["Free / all", "空闲 / 总数"],
  through: ["Through", "经由"],
  passedRuns: ["Work that went through centres", "经调度中心转交的任务"],
  passedRunsHelp: ["All runs so far.", "迄今为止的全部运行。"],
  passedOutward: ["Sent out", "累计转出"],
  passedOutwardOpen: ["Out now", "转出未结束"],
  passedInward: ["Taken in", "累计转入"],
  passedInwardOpen: ["In now", "转入未结束"],
  planElsewhere: ["What do other regions have?", "其他区域有哪些算力？"],
  planElsewhereHelp: ["Sums from centres. The capacity above leaves them out.", "调度中心提供的汇总，不计入上方的总量。"],
} satisfies Texts;
