// The texts of printed bills and statements, of topping up, and of the report on lending.
import type { Texts } from "./area";

export default {
  paperPools: ["Sums by pool", "按资源池汇总"],
  paperDetails: ["Tax and payment", "结算信息"],
  paperNoInvoice: ["This is no tax invoice.", "本单据不是税务发票。"],
  paperNet: ["Without tax", "不含税金额"],
  paperTax: ["Tax included", "所含税额"],
  paperCapitals: ["In Chinese capitals", "合计（大写）"],
  paperBill: ["Bill for computing, {0}", "算力服务账单（{0}）"],
  paperIssued: ["Issued", "出账时间"],
  paperContract: ["Contract", "合同编号"],
  taxNumber: ["Tax number", "纳税人识别号"],
  bankName: ["Bank", "开户银行"],
  bankAccount: ["Bank account", "银行账号"],
  bankUnknown: ["Not named: ask the operator.", "未提供，请联系平台运营方。"],
  dueDate: ["Due date", "付款期限"],
  dueNothing: ["Paid from the balance: nothing is due.", "已从预付余额扣除，无需另行付款。"],
  transferReference: ["Reference of the transfer", "转账附言"],
  thingOpen: ["Open", "去处理"],

  topUpSteps: [
    "Request a top-up, and transfer the amount with its reference. The operator books it when it has arrived.",
    "请提交充值申请，并在转账时填写对应的附言。款项到账后由运营方入账。",
  ],
  topUpAnnounce: ["Request a top-up", "申请充值"],
  topUpAnnounced: ["The operator has your request. Use the reference {0}.", "申请已提交，转账时请填写附言 {0}。"],
  topUpAwaited: ["Awaiting the money", "待确认到账"],
  topUpRequests: ["Requested top-ups", "充值申请"],
  topUpArrived: ["Money has arrived", "确认到账"],
  topUpArrivedHelp: [
    "Enter the amount that the bank shows, unless you have booked it under another reference.",
    "请按银行实际到账金额填写。如已用其他凭证号入账，请改为驳回此申请。",
  ],
  topUpDismiss: ["Dismiss", "驳回"],
  topUpAskDismiss: ["Dismiss the request {0}?", "驳回充值申请 {0}？"],

  lentTitle: ["Lending", "出借效益"],
  lentSince: ["Since", "起始月份"],
  lentByMonth: ["By month and pool", "各月及各资源池"],
  lentHelp: [
    "Use is in unit-hours, and as a share of the pool. Guests are other sites and this platform's organisations.",
    "用量以卡时或核时计，括号内为占资源池的比例。外部用户包括其他站点和本平台的企业。",
  ],
  lentOwn: ["Own people", "本单位用量"],
  lentGuests: ["Guests", "外部用量"],
  lentEarned: ["Earned from guests", "出借收入"],
  lentPower: ["Their power", "对应电费"],
  lentAfterPower: ["After power", "扣除电费后"],
  lentPowerUnknown: [
    "The cost of power needs billing.power_price and each pool's watts in hansad.toml.",
    "估算电费需要在 hansad.toml 中设置 billing.power_price 和各资源池的 watts。",
  ],
  bidsByOrigin: ["Bids by site", "对各站点的报价"],
  bidsHelp: [
    "A bid that was lost while units were free points to price, speed or distance.",
    "有空闲资源却未中标，原因多在价格、速度或距离。",
  ],
  bidsWon: ["Bids won", "中标"],
  bidsLost: ["Bids lost", "未中标"],
  bidsLostFree: ["Lost while free", "空闲时未中标"],
  bidsLostBusy: ["Lost while busy", "繁忙时未中标"],
} satisfies Texts;
