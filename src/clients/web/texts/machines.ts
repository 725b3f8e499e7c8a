import type { Texts } from "./area";

export default {
  machines: ["Development machines", "开发机"],
  machinesNone: ["You have no development machine yet.", "您还没有开发机。"],
  machinesHelp: [
    "A machine has a notebook and a terminal, and keeps its files while it is stopped. You pay for the time that it runs.",
    "开发机提供笔记本和终端，停止后文件仍会保留，按运行时长计费。",
  ],
  machineNew: ["Start a development machine", "启动开发机"],
  machine_starting: ["Starting", "启动中"],
  machine_running: ["Running", "运行中"],
  machine_saving: ["Saving", "保存中"],
  machine_stopped: ["Stopped", "已停止"],
  machineOpen: ["Open", "打开"],
  machineStart: ["Start", "启动"],
  machineStop: ["Stop", "停止"],
  machineDelete: ["Delete", "删除"],
  machineFiles: ["Files", "文件"],
  machineAsJob: ["Run as a job", "作为作业运行"],
  machineCard: ["Card", "规格"],
  machineTimeLeft: ["Time left", "剩余时间"],
  machineLastCost: ["Cost of the last start", "上次运行费用"],
  machineUse: ["Use now", "实时用量"],
  machineCardUse: ["card {0}%", "加速卡 {0}%"],
  machineJob: ["Job {0}", "作业 {0}"],
  confirmMachineStop: ["Stop the machine {0}?", "停止开发机 {0}？"],
  machineStopDetail: [
    "Its files are saved, and its programs end. Save open notebooks first.",
    "文件会被保存，正在运行的程序会结束。请先保存打开的笔记本。",
  ],
  machineStopUnsaved: [
    "Its latest save failed, so it may lose its newest files. Remove the cause first, or download those files.",
    "最近一次保存失败，最新的文件可能丢失。请先排除原因，或下载这些文件。",
  ],
  confirmMachineDelete: ["Delete the machine {0} with all its files?", "删除开发机 {0} 及其全部文件？"],
  machineUnsaved: [
    "Changes to this machine could not be saved when it stopped, and stay at its host for a week at most. See why, and how to fetch them:",
    "此开发机停止时有改动未能保存，这些改动在运行站点最多保留一周。原因及取回方法见：",
  ],
  machineWithoutJupyter: [
    "This machine has no Jupyter, so its terminal was opened. For a notebook, run there: pip install jupyterlab",
    "此开发机没有安装 Jupyter，已为您打开终端。如需笔记本，请在终端运行：pip install jupyterlab",
  ],

  machineStopAfter: ["Stop after (30m, 2h)", "运行时长（如 30m、2h）"],
  machineIdle: ["Stop when idle for", "空闲多久后停止"],
  machineIdleNever: ["Never", "不停止"],
  machineDataAndName: ["Data and name", "数据和名称"],
  machineExists: ["You have a machine {0} already. Choose another name.", "您已有名为 {0} 的开发机，请换一个名称。"],
  machineGoesOn: ["{0} starts with the files that it had.", "{0} 将带着原有的文件启动。"],
  machineGoesBack: [
    "The latest changes of {0} could not be saved, so it starts with older files. Fetch them from its host first:",
    "{0} 最近的改动未能保存，因此它将带着较早的文件启动。请先从运行站点取回这些改动：",
  ],
  machineKeeps: [
    "Everything in your home folder stays, also what pip installs and new conda environments.",
    "主目录中的内容都会保留，包括 pip 安装的软件包和新建的 conda 环境。",
  ],
  machineLoses: [
    "A stop ends running programs. It also drops files outside the home, such as those in /tmp, and what apt or conda installs into the image itself.",
    "停止后，正在运行的程序会结束；主目录之外的文件（如 /tmp），以及用 apt 或 conda 装入镜像本身的软件，都不会保留。",
  ],
  machineOffers: ["All offers, with their CO2", "全部报价及碳排放"],
  machinePerHour: ["{0} an hour", "每小时 {0}"],
  machinePays: ["For {0}. If you stop earlier, you pay less.", "按 {0} 计算，提前停止则按实际时长计费。"],
  machineSetAside: [
    "You can extend it to {0} without a restart. For that, up to {1} is set aside while it runs. It never costs more, even if a fault delays its stop.",
    "无需重启即可延长至 {0}；为此，运行期间最多预留 {1}。即使因故障未能按时停止，费用也不会超过此金额。",
  ],
  machineLacksMoney: ["The balance does not cover this. Choose a shorter time, or top up.", "余额不足，请缩短时长或先充值。"],

  machineMoreTime: ["More time", "延长时间"],
  machineMoreTimeFor: ["Give {0} more time", "延长 {0} 的时间"],
  machineAddTime: ["Time to add (30m, 2h)", "延长多久（如 30m、2h）"],
  machineLimitIs: ["Without a restart, it can run for {0} in all.", "不重启的情况下，总共最长可运行 {0}。"],
  machineMoreCosts: ["This adds at most {0}.", "最多增加费用 {0}。"],
  machineNotRestarted: ["It could not start again for that time, so it goes on as it is.", "开发机无法按该时长重新启动，将保持原样继续运行。"],
  machineRestarts: [
    "That is beyond its limit, so the machine saves its files and starts again now. Its programs end: save open notebooks first.",
    "这超出了本次的上限，开发机将立即保存文件并重新启动。正在运行的程序会结束，请先保存打开的笔记本。",
  ],

  formCopy: [
    "The job runs in a copy of the files that {0} has when you submit, and starts in its home folder. The files that the job changes are its results.",
    "作业在 {0} 的文件副本（以提交时为准）中运行，从主目录开始。作业改动的文件即为其结果。",
  ],
  formCopyOf: ["Copy of {0}", "{0} 的副本"],
  workspaceCopy: ["Runs in a copy of", "运行于副本"],
  resultsToMachine: ["Fetch into the machine", "取回到开发机"],
  resultsInMachine: ["The results are in the machine, in {0}.", "结果已取回到开发机的 {0}。"],
  resultsNotInMachine: ["The machine could not unpack the results: {0}", "开发机未能解包结果：{0}"],
  machineMustRun: ["Start the machine {0} first, and fetch them when it runs.", "请先启动开发机 {0}，待其运行后再取回。"],

  terminal: ["Terminal", "终端"],
  terminalEnded: ["The terminal has ended. Press Enter for a new one.", "终端已结束。按回车键可重新打开。"],
  terminalSkipped: ["[Output came too fast. A part was left out here.]", "［输出过快，此处省略了一部分。］"],
  terminalSignIn: ["Sign in on the page first.", "请先在网页上登录。"],
  sessionEnds: ["The time is over in {0}. Save your work.", "时间将在 {0} 后用完，请保存您的工作。"],
  sessionDiskFull: [
    "The disk is full, so programs can't write. Delete files that you don't need.",
    "磁盘已满，程序无法写入。请删除不需要的文件。",
  ],
  sessionDiskOver: [
    "Your files take more disk space than is allowed here. Delete some, or this session stops within two minutes.",
    "您的文件已超过此处允许的磁盘用量。请删除一些，否则此会话将在两分钟内停止。",
  ],
  sessionIdle: [
    "This session is idle, and will soon stop. To keep it, save a file or type in its terminal.",
    "此会话处于空闲状态，即将停止。如要保留，请保存文件或在终端中输入内容。",
  ],
} satisfies Texts;
