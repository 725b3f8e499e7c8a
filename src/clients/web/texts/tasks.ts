// The texts of templates and data sets.
import type { Texts } from "./area";

export default {
  jobSession: ["Session", "会话"],
  openPort: ["Open {0}", "打开 {0}"],
  forwardPort: [
    "Run this on your computer after hansa login, and open the address that it prints:",
    "请在您的电脑上先运行 hansa login，再运行以下命令，然后打开它给出的地址：",
  ],
  stopsWhenIdle: [
    "Stops after {0} without input or work. An open tab does not keep it running.",
    "连续 {0}没有输入或计算就会停止，仅打开标签页不算使用。",
  ],
  confirmCancelSession: ["Cancel this job? The files in its workspace are kept.", "取消此作业？工作区中的文件会保留。"],
  workspace: ["Workspace", "工作区"],
  workspaces: ["Your workspaces", "您的工作区"],
  workspacesOfMembers: ["Workspaces of members and former members", "成员和前成员的工作区"],
  workspaceSaved: ["Saved", "保存时间"],
  workspaceUnsaved: ["The latest save failed: {0}", "最近一次保存失败：{0}"],
  workspaceWentBack: [
    "This site was restored from a backup. The files went back to their version of {0}, and lack any later changes.",
    "本站已从备份恢复。文件回到了 {0} 的版本，不含此后的任何改动。",
  ],
  workspaceNotInBackup: [
    "This site was restored from a backup that has none of these files, so the home folder starts empty.",
    "本站已从备份恢复，但备份中没有这些文件，因此主目录从空目录开始。",
  ],
  confirmWorkspaceRemove: ["Remove the workspace {0} with all its files?", "删除工作区 {0} 及其全部文件？"],
  chooseTemplate: ["Choose a task", "选择任务模板"],
  ownScriptHelp: [
    "Run any command or Slurm script, with your own files or image.",
    "运行任意命令或 Slurm 脚本，可自带文件和镜像。",
  ],
  noTemplates: [
    "This site has no templates. To offer some, name a catalogue in platform.templates of hansad.toml.",
    "本站点还没有任务模板。如需提供，请在 hansad.toml 的 platform.templates 中指定模板文件。",
  ],
  templateGone: ["This site does not offer that template. Choose another.", "该任务模板不存在或已下架，请另选一个。"],
  pleaseChoose: ["Choose…", "请选择"],
  usualBudget: ["Your default budget", "默认预算"],
  checkoutMost: ["Costs at most", "最高费用"],
  checkoutVoucher: ["The voucher pays up to", "算力券最多抵扣"],
  checkoutOwn: ["You pay at most", "最多自付"],
  checkoutBalance: ["Available balance", "可用余额"],
  checkoutHelp: [
    "The price at {0} for the whole time limit. You pay only for the time that the job runs.",
    "按 {0} 的报价和完整时限计算，实际按运行时长扣费。",
  ],
  checkoutLimit: [
    "Each run of this job is limited to {0}. The job waits rather than pay more.",
    "此作业每次运行的费用以 {0} 为上限；价格更高时作业会等待，不会多扣费。",
  ],
  checkoutTaskLimit: [
    "Each run of a task is limited to {0}. A task waits rather than pay more.",
    "每个子任务每次运行的费用以 {0} 为上限；价格更高时子任务会等待，不会多扣费。",
  ],
  checkoutVoucherLasts: [
    "If other jobs use up the voucher first, you pay its part too.",
    "如果算力券先被其他作业用完，其抵扣部分也需自付。",
  ],
  maxRunCost: ["Limit of each run", "单次运行费用上限"],
  priceRose: [
    "The price has risen, so the job was not submitted. Check the new price, and submit again.",
    "价格已上涨，作业尚未提交。请确认新价格后重新提交。",
  ],
  cancelOriginal: ["Cancel {0}, which still waits, when I submit", "提交时取消仍在等待的原作业 {0}"],
  cancelOriginalTasks: ["Cancel the waiting tasks of {0} when I submit", "提交时取消原作业 {0} 中仍在等待的子任务"],
  originalRuns: [
    "{0} has started, and its run is charged too. To stop it, cancel it on its page.",
    "原作业 {0} 已开始运行，并照常计费。如需停止，请在其页面取消。",
  ],
  originalStays: ["{0} was not cancelled: {1}", "未能取消原作业 {0}：{1}"],
  archiveKept: ["Image of the first job: {0}", "沿用原作业的镜像：{0}"],
  checkoutShort: [
    "The balance does not cover this, so the job will wait. Shorten its time limit, or ask for a top-up.",
    "余额不足，作业提交后需等待充值。请缩短时限，或联系平台运营方充值。",
  ],

  datasets: ["Data sets", "数据集"],
  datasetsKept: ["Stored data sets", "已保存的数据集"],
  datasetsOwn: ["Upload a folder once, and use it in any job.", "文件夹只需上传一次，即可在各个作业中使用。"],
  datasetsShared: [
    "Upload a folder once, and all members of your organisation can use it in their jobs.",
    "文件夹只需上传一次，本企业的所有成员都可在作业中使用。",
  ],
  noDatasets: ["There is no data set yet. Upload a folder above.", "还没有数据集，请先在上方上传文件夹。"],
  datasetChoice: ["{0} (version {1}, {2})", "{0}（第 {1} 版，{2}）"],
  datasetPath: ["The job finds its files in {0}.", "作业可通过 {0} 读取其中的文件。"],
  datasetName: ["Name of the data set", "数据集名称"],
  datasetNameRule: [
    "Use up to 63 of a-z, 0-9, '-', '_' and '.'.",
    "名称只能包含英文字母、数字和“-”“_”“.”，最多 63 个字符。",
  ],
  datasetExists: [
    "This name exists: the upload becomes its next version.",
    "已有同名数据集，本次上传将保存为它的新版本。",
  ],
  datasetVersion: ["Version", "版本"],
  datasetEntries: ["Files and folders", "文件和文件夹数"],
  datasetAdded: ["Uploaded", "上传时间"],
  datasetRemove: ["Remove", "删除"],
  confirmDatasetRemove: ["Remove version {1} of {0}?", "确定删除 {0} 的第 {1} 版吗？"],
  datasetRemoveDetail: [
    "This can't be undone. Jobs that were submitted with it keep it.",
    "删除后无法恢复，已提交的作业不受影响。",
  ],
  datasetRemoved: ["Version {1} of {0} was removed.", "已删除 {0} 的第 {1} 版。"],
  quotaUsed: ["{0} of {1} used", "已用 {0}，共 {1}"],

  uploadData: ["Upload data", "上传数据"],
  chooseFolder: ["Choose a folder", "选择文件夹"],
  chooseFiles: ["Choose single files", "选择零散文件"],
  folderEmpty: ["That folder has no files. Choose another.", "该文件夹中没有文件，请重新选择。"],
  filesChosen: ["Files: {0}, with {1} in all", "已选择 {0} 个文件，共 {1}"],
  uploadStart: ["Upload", "开始上传"],
  uploadPause: ["Pause", "暂停"],
  uploadPaused: ["Paused. The upload will go on from where it stopped.", "上传已暂停，再次上传时将从断点继续。"],
  upload_comparing: ["Checking what has arrived of {0}", "正在核对 {0} 已上传的部分"],
  upload_sending: ["Uploading {0}", "正在上传 {0}"],
  upload_storing: ["Storing {0}", "正在保存 {0}"],
  uploadKeepOpen: [
    "Keep this tab open. You can use other screens meanwhile.",
    "请勿关闭此标签页，上传期间可以使用其他功能。",
  ],
  uploadWaits: ["The connection is broken. The upload goes on when it is back.", "连接已中断，恢复后将自动续传。"],
  uploadDone: ["The data set {0} is ready.", "数据集 {0} 已上传完成。"],
  uploadFailed: ["The upload of {0} has stopped: see Data sets.", "{0} 上传中止，请在“数据集”页面查看原因。"],
  uploadUnfinished: [
    "{0} is unfinished. The {1} that arrived are kept for a day.",
    "{0} 尚未传完，已上传的 {1} 将保留一天。",
  ],
  uploadContinue: ["Choose it again to go on", "重选原文件夹续传"],
  uploadDiscard: ["Discard", "放弃上传"],
  confirmUploadDiscard: ["Discard the unfinished upload of {0}?", "确定放弃上传 {0}，并删除已上传的部分吗？"],
  uploadTooLarge: [
    "These files have {0}, and there is room for {1}. Remove a data set, or ask the operator for more room.",
    "所选文件共 {0}，可用空间仅有 {1}。请删除不用的数据集，或联系平台运营方扩容。",
  ],
  uploadUnreadable: [
    "A file has changed or can't be read. Go back and choose the folder again; what has arrived is kept.",
    "有文件已被改动或无法读取。请返回并重新选择文件夹，已上传的部分会保留。",
  ],
  uploadDisturbed: [
    "The site keeps lacking some of these files. Somebody else may be uploading under this name: choose another.",
    "部分文件多次上传未果，可能有其他成员正在上传同名数据集，请换一个名称。",
  ],
} satisfies Texts;
