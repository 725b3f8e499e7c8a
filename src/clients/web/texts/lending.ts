import type { Texts } from "./area";

export default {
  reclaimable: ["Reclaimable", "可收回"],
  firmOnly: ["No: the job keeps its machines", "否：作业一直占用机器"],
  anyNotice: ["Yes, for a lower price", "是，价格更低"],
  leastNotice: ["Yes, with a notice of at least {0}", "是，至少提前 {0} 通知"],
  checkpointFolder: ["Folder for checkpoints (it survives a dead node)", "检查点目录（节点故障后仍会保留）"],
  latestFiles: ["The job has not ended. These files have come home so far.", "作业尚未结束。以下是目前已传回的文件。"],
  loanTerms: ["notice {0}, least run {1}", "提前 {0} 通知，至少运行 {1}"],
  firmFromNow: ["No longer: three runs left no new checkpoint", "不再可收回：连续三次运行没有留下新的检查点"],
  reclaim: ["Take back", "收回"],
  confirmReclaim: ["Take a pool back from reclaimable jobs?", "从可收回作业手中收回资源池？"],
  reclaimHelp: [
    "Each job gets its notice once it has had its least run. Then the pool lends nothing for an hour.",
    "每个作业在达到最短运行时间后收到通知。之后该资源池一小时内不再出借。",
  ],
  reclaimOrdered: ["Jobs that leave: {0}, the last by {1}", "{0} 个作业将退出，最晚于 {1}"],
  run_reclaimed: ["Machines taken back", "机器被收回"],
} satisfies Texts;
