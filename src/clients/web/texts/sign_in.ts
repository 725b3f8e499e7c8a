// The texts of signing in and tokens.
import type { Texts } from "./area";

export default {
  signInAt: ["Sign in with {0}", "通过{0}登录"],
  signInAtProvider: ["Sign in with your account", "通过统一身份认证登录"],
  orWithToken: ["Or paste a token.", "也可以粘贴令牌登录。"],
  signInByLink: [
    "Open your link of invitation, or paste a token that you have kept. If you have neither, ask your administrator or the operator for a new link.",
    "请打开邀请链接，或粘贴您保存的令牌。如果都没有，请向企业管理员或平台运营方索取新链接。",
  ],
  foreignSignIn: [
    "This sign-in did not begin in this tab. Sign in again.",
    "本次登录并非从当前标签页发起，请重新登录。",
  ],
  signInDenied: ["The sign-in was cancelled or declined.", "登录已取消或被拒绝。"],
  providerRefuses: [
    "The identity provider refuses ({0}). Tell the operator.",
    "身份认证失败（{0}），请联系平台运营方。",
  ],
  signOutUnheard: [
    "This browser is signed out, but the site did not confirm it.",
    "本浏览器已退出登录，但未得到站点确认。",
  ],
  askSignOut: ["Sign out of this browser?", "确定在本浏览器退出登录？"],
  wayBack: [
    "You have no password here. To sign in again, create a token under My account and keep it, or ask your administrator or the operator for a new link.",
    "本平台不设密码。如需再次登录，请先在“我的账号”中创建令牌并妥善保存，或向企业管理员、平台运营方索取新链接。",
  ],

  ownEmail: ["Email", "邮箱"],
  ownPassword: ["Password", "密码"],
  newPassword: ["New password", "设置密码"],
  repeatPassword: ["Repeat the password", "确认密码"],
  currentPassword: ["Current password", "当前密码"],
  passwordRule: ["At least 10 characters", "至少10个字符"],
  passwordsDiffer: ["The two passwords differ.", "两次输入的密码不一致。"],
  setPassword: ["Set a password", "设置密码"],
  changePassword: ["Change the password", "修改密码"],
  passwordSet: ["The password is set.", "密码已设置。"],
  passwordHelp: ["Set a password to come back on any computer.", "设置密码后，可在任何电脑上登录。"],
  resetHelp: ["You may set a new password. That ends your other sign-ins.", "您可以同时重设密码，其他设备将退出登录。"],
  endsSignIns: ["This ends your other sign-ins. API tokens stay.", "其他设备将退出登录，API 令牌仍然有效。"],
  signsInAs: ["You sign in as {0}.", "您的登录邮箱是 {0}。"],
  forgotPassword: [
    "Forgot your password? Ask your administrator or the operator for a link.",
    "忘记密码？请向企业管理员或平台运营方索取登录链接。",
  ],
  noPasswordYet: [
    "You have no password yet. Set one under My account, or you will need a token or a new link.",
    "您尚未设置密码。请先在“我的账号”中设置，否则再次登录需要令牌或新链接。",
  ],
  passwordByColleague: [
    "A password set through a colleague's link ends when that colleague stops being an administrator.",
    "通过同事的链接设置的密码，在该同事不再担任管理员时失效。",
  ],
  passwordByToken: [
    "This sign-in stems from a token, so it can't set a password.",
    "本次登录由令牌建立，不能设置密码。",
  ],
  applyToJoin: ["Apply to join", "申请入驻"],
  applyStep: ["Apply above, and name your organisation.", "点击“申请入驻”，填写企业信息。"],
  applyHelp: [
    "The operator checks your application. You sign in with this email address and password.",
    "申请由平台运营方审核。此后请用该邮箱和密码登录。",
  ],

  welcome: ["Welcome", "欢迎"],
  goOn: ["Continue", "继续"],
  invited_newcomer: ["You are invited to register your organisation here.", "诚邀您在本平台注册企业。"],
  invited_member: ["{0} invites you as a member.", "{0}邀请您加入。"],
  invited_administrator: ["{0} invites you as an administrator.", "{0}邀请您担任企业管理员。"],
  invited_sign_in: ["This link signs you in again.", "您可以通过此链接重新登录。"],
  joinsAs: ["You are signed in as {0}. The invitation is used for this account.", "您将以当前账号（{0}）接受邀请。"],
  replacesSignIn: [
    "This replaces your present sign-in, in all tabs.",
    "继续后，所有标签页都将切换到此链接对应的账号。",
  ],
  yourName: ["Your name", "您的姓名"],
  linkLasts: [
    "The link works once. This browser then stays signed in for 90 days; add other devices under My account.",
    "链接仅限使用一次，此后本浏览器90天内免登录。其他设备可在“我的账号”中添加。",
  ],
  acceptInvitation: ["Accept the invitation", "接受邀请"],

  myAccount: ["My account", "我的账号"],
  allTokens: ["Tokens", "令牌"],
  apiTokens: ["API tokens", "API 令牌"],
  tokensHelp: [
    "A token signs in on this page. Scripts set it as HANSA_TOKEN, with HANSA_URL={0}",
    "令牌可用于登录本页面。在脚本中使用时，请将其设为 HANSA_TOKEN，并设置 HANSA_URL={0}",
  ],
  noTokens: ["No tokens yet.", "暂无令牌。"],
  makeToken: ["Create a token", "创建令牌"],
  newToken: ["New token", "新令牌"],
  tokenWarning: [
    "Anybody who has the token has its rights. Keep it like a password.",
    "持有令牌即拥有相应权限，请像密码一样保管。",
  ],
  tokenId: ["ID", "编号"],
  tokenRights: ["Rights", "权限"],
  tokenDays: ["Valid for (days)", "有效期（天）"],
  tokenMade: ["Created", "创建时间"],
  may_reader: ["Read only", "只读"],
  may_user: ["Read and write", "读写"],
  may_operator: ["Operate the site", "管理站点"],
  revokeToken: ["Revoke", "吊销"],
  askRevokeToken: ["Revoke “{0}” ({1})?", "确定吊销“{0}”（{1}）？"],
  revokeTokenDetail: [
    "It stops working at once, as do the sign-ins made with it. Jobs go on.",
    "令牌及用它建立的登录将立即失效，已提交的作业不受影响。",
  ],
  revokeSignInDetail: ["That device is signed out at once.", "该设备将立即退出登录。"],
  tokenRevoked: ["Revoked.", "已吊销。"],
  signIns: ["Where you are signed in", "已登录的设备"],
  signInDevice: ["Device", "设备"],
  signedInAt: ["Signed in", "登录时间"],
  thisBrowser: ["This browser", "当前浏览器"],
  otherDevice: ["Add a device", "添加设备"],
  otherDeviceLink: [
    "Open this link there within ten minutes, or give it to hansa login",
    "请在10分钟内用新设备打开此链接，或将其用于 hansa login",
  ],
} satisfies Texts;
