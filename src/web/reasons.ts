// The page's own sentences for reasons, in English and Chinese. The daemon's are made for a terminal: Slurm's short
// words, and commands to type. Here a button stands in a command's place (screens/steps.tsx).
export const ownSentences: Record<string, [string, string]> = {
  bidding: ["asking the sites for offers", "正在向各站点询价"],
  checkpoint: ["waiting for its checkpoint", "正在等待检查点"],
  dependency: ["waiting for other jobs to end", "正在等待所依赖的作业结束"],
  dependency_never_satisfied: ["a job that it depends on did not end as required", "所依赖的作业未按要求结束"],
  dependency_results: ["results that it needs are missing or in conflict", "所需的结果缺失或有冲突"],
  begin_time: ["its begin time has not come", "未到指定的开始时间"],
  array_task_limit: ["as many tasks run as the array allows", "同时运行的子任务已达上限"],
  resources: ["waiting for free resources", "正在排队等待资源"],
  budget: ["the budget {budget} does not cover it", "预算 {budget} 余额不足"],
  descendants_cost: ["jobs submitted by other jobs have reached their cost limit", "由作业提交的作业已达费用上限"],
  max_cost: ["its cost limit does not cover it", "超出费用上限"],
  better_hour: ["waiting for a cheaper or greener hour", "正在等待更便宜或更低碳的时段"],
  deadline_missed: ["it could no longer start in time for its deadline", "已来不及在截止时间前完成"],
  no_site_fits: ["no site can run it now", "目前没有站点能运行此作业"],
  policy_of_site: ["the policy of {site} does not allow it ({rule})", "{site} 的策略不允许运行（{rule}）"],
  staging_in: ["its files are on their way to the host", "正在将文件传往运行站点"],
  staging_out: ["its results are on their way here", "正在传回结果"],
  awaiting_host: ["{site}, where it runs, does not answer", "运行站点 {site} 无响应"],
  awaiting_origin: ["{site}, where it was submitted, does not answer", "提交站点 {site} 无响应"],
  awaiting_backend: ["the site's batch system does not answer", "站点的调度系统无响应"],
  results_in_conflict: ["results in conflict: {count}", "{count} 项结果有冲突"],
  results_missing: ["results missing: {count}", "缺失 {count} 项结果"],
  maintenance: ["it would run into planned maintenance", "运行时间与计划维护冲突"],
  files_port_closed: ["files can't travel: port {port} of {site} is closed", "{site} 的端口 {port} 不通，无法传输文件"],
  restored: ["this site was restored from a backup", "本站刚从备份恢复"],
  may_have_run: ["it may have run already", "此作业可能已经运行过"],
  batch_system: ["the host's batch system says: {reason}", "运行站点的调度系统提示：{reason}"],
  site_draining: ["it takes no new jobs", "该站点暂停接收新作业"],
  no_site_can: ["no site can run this job ({resources}): {why}", "没有站点能运行此作业（{resources}）：{why}"],
  bid_above_max_cost: [
    "the job can cost {most} there, and its cost limit leaves {left}",
    "在该站点最多花费 {most}，而费用上限仅余 {left}",
  ],
  pool_needs_image: [
    "its pool {pool} runs containers and has no default image: name an image",
    "资源池 {pool} 以容器运行作业且没有默认镜像，请填写镜像",
  ],
  deadline_too_soon: [
    "with its time limit the job ends at {end} at the earliest, after its deadline {deadline}: give a later " +
      "deadline or a shorter time limit",
    "按时限计算，作业最早于 {end} 结束，晚于截止时间 {deadline}。请推迟截止时间或缩短时限",
  ],
  next_release: ["it is placed when you release it", "解除挂起后开始调度"],
  next_checkpoint: [
    "it is placed when its checkpoint has come from {site}, or when you place it again without",
    "检查点从 {site} 传回后开始调度；也可以不等检查点，立即重新调度",
  ],
  next_files_home: [
    "it is placed when the files of its last run have come from {site}, or when you place it again without",
    "上次运行的文件从 {site} 传回后开始调度；也可以不等文件，立即重新调度",
  ],
  next_results: [
    "results of {other} are missing or in conflict; release this job to start it all the same",
    "{other} 的结果缺失或有冲突；如仍要运行，请解除挂起",
  ],
  next_cancelled: ["it ends when {site} has stopped it", "{site} 停止作业后即取消完毕"],
  next_cancelled_if_heard: [
    "it ends when {site} answers; you can give its run up now, though it may still be alive",
    "{site} 恢复响应后即取消完毕；也可以立即放弃本次运行，但它可能仍在进行",
  ],
  next_if_heard: [
    "it continues when {site} answers; you can place it again now, though it may then run twice",
    "{site} 恢复响应后继续；也可以立即重新调度，但作业可能因此运行两次",
  ],
  next_custodian: [
    "this site looks after the jobs of {origin}, and can submit this one again as a new job",
    "{origin} 的作业由本站托管，可以作为新作业重新调度",
  ],
  next_agreement: [
    "the operators of {sites} must still agree that {custodian} looks after the jobs of {origin}",
    "还需 {sites} 的管理员同意由 {custodian} 托管 {origin} 的作业",
  ],
  next_budget: [
    "it can cost {most}, and the budget {budget} lacks {missing}: it starts after a top-up, or when other jobs " +
      "leave enough",
    "此作业最多花费 {most}，预算 {budget} 还差 {missing}；充值或其他作业退回预留金额后即可开始",
  ],
  next_max_cost: [
    "it can cost {most}, which is {missing} more than its cost limit leaves: it starts when other runs leave enough " +
      "or a price falls; else cancel it, and submit it again with a higher limit",
    "此作业最多花费 {most}，超出费用上限 {missing}；其他运行退回预留金额或降价后即可开始，也可以取消后提高上限重新提交",
  ],
  next_shorter_time: ["a time limit of {time} would do", "也可以将时限缩短为 {time}"],
  next_restored: [
    "it is placed when every site has said that it did not run there; if you place it now, it may run twice",
    "各站点确认未运行过此作业后开始调度；立即重新调度则可能运行两次",
  ],
  next_may_have_run: [
    "no site knows whether it ran since the backup: place it again, or cancel it",
    "无法确认此作业在备份之后是否运行过，请重新调度或取消",
  ],
  next_trial_passes: ["it can start at {site} when the trial job passes there", "{site} 的试运行作业通过后即可启动"],
  next_maintenance_open: [
    "this site starts no job that would run into its maintenance, from {from} until an operator resumes it",
    "本站自 {from} 起维护，管理员恢复服务之前不启动与之冲突的作业",
  ],
  next_batch_system: ["the batch system of {site} decides when it starts", "开始时间由 {site} 的调度系统决定"],
  next_backend_answers: [
    "it can start when the batch system of {site} answers again",
    "{site} 的调度系统恢复响应后即可开始",
  ],
  no_site_reached: [
    "this site reaches no other site: check its network and its firewall",
    "本站连不上任何其他站点，请检查网络和防火墙",
  ],
  member_failed: ["{site} does not answer, and jobs there wait for it", "{site} 无响应，那里的作业正在等待其恢复"],
  charges_forked: [
    "the charges of {host} for {origin} differ between the two sites, as after a clone: compare them at both",
    "{host} 向 {origin} 收取的费用在两个站点不一致，可能发生过克隆，请双方核对",
  ],
  charges_awaited: [
    "this site was restored, and its budgets and bills wait for the charges that {site} has",
    "本站刚从备份恢复，预算和账单正在等待 {site} 保存的费用记录",
  ],
  no_files_travel: [
    "no files travel to or from {peer}: open the port for files of {site}, {endpoint}",
    "无法与 {peer} 传输文件，请开放 {site} 的文件端口 {endpoint}",
  ],
  membership_expires: [
    "the membership of this site ends at {at}, and no other member has renewed it",
    "本站的成员资格将于 {at} 到期，尚无其他成员为其续期",
  ],
  image_registry_not_listed: [
    "this site does not fetch {repository}: choose another image, or ask the operator to allow its registry",
    "本站不允许拉取 {repository}，请改用其他镜像，或请管理员放行该镜像仓库",
  ],
  inputs_not_uploaded: [
    "the site no longer has the uploaded files: remove them and add them again",
    "站点已不再保存上传的文件，请移除后重新添加",
  ],
  too_many_selected: [
    "there are more than {most} files: download them task by task",
    "文件超过 {most} 个，请按子任务分别下载",
  ],
  dataset_not_found: ["you have no data set {dataset}", "您没有名为 {dataset} 的数据集"],
  job_not_found: ["there is no job {job}", "作业 {job} 不存在"],
  site_not_found: ["no site called {site} is known here", "没有名为 {site} 的站点"],
  site_alive: ["{site} is alive, and its jobs could run twice", "{site} 仍然在线，其作业可能运行两次"],
  site_is_back: ["{site} is back and manages its own jobs", "{site} 已恢复，正自行管理其作业"],
  budget_not_found: ["there is no budget {budget} that you may see", "没有您可以查看的预算 {budget}"],
  budget_not_yours: [
    "{user} is not a member of the budget {budget}: name another, or ask an operator",
    "{user} 不是预算 {budget} 的成员，请改用其他预算或联系管理员",
  ],
  budget_closed: [
    "the budget {budget} is closed, or has another currency: name another, or ask an operator",
    "预算 {budget} 已关闭或币种不符，请改用其他预算或联系管理员",
  ],
};
