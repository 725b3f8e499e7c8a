import type { Texts } from "./area";

export default {
  centre: ["Centre", "调度中心"],
  regionThrough: ["{0} through {1}", "{0}（经 {1}）"],
  otherRegions: ["Other regions, as sums", "其他区域（汇总）"],
  freeOfAll: ["Free / all", "空闲 / 总数"],
  passedRuns: ["Work that went through centres", "经调度中心转交的任务"],
  passedOutward: ["Sent out so far (open)", "累计转出（未结束）"],
  passedInward: ["Taken in so far (open)", "累计转入（未结束）"],
} satisfies Texts;
