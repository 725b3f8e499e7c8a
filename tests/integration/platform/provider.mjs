// npm's oidc-provider on a loopback port. Any password is right. GET /test?FAULT (in JSON) sets how it misbehaves.
import { createHmac, createPrivateKey, generateKeyPairSync, sign } from "node:crypto";
import { createServer } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { createRequire } from "node:module";

console.warn = () => {}; // that this setup is only for development
const { build, issuer, client, tls } = JSON.parse(process.argv[2]);
const { default: Provider } = await import(createRequire(`${build}/web/`).resolve("oidc-provider"));
// By way of PEM: Node.js can deadlock when it collects garbage during the export of a key that it generated.
const newKey = (type = "rsa", size = { modulusLength: 2048 }) =>
  createPrivateKey(generateKeyPairSync(type, { ...size, privateKeyEncoding: { type: "pkcs8", format: "pem" } }).privateKey);
const keys = { first: newKey(), second: newKey(), curve: newKey("ec", { namedCurve: "P-256" }) };
const encode = (value) => Buffer.from(JSON.stringify(value)).toString("base64url");
let fault = {};
let hanging = 0;

function forge(token, { header, claims, key = "first" }) {
  const [head, body] = token.split(".", 2).map((part) => JSON.parse(Buffer.from(part, "base64url")));
  const text = `${encode({ ...head, ...header })}.${encode({ ...body, ...claims })}`;
  if (header?.alg === "none") return `${text}.`;
  if (header?.alg === "HS256") return `${text}.${createHmac("sha256", client.client_secret).update(text).digest("base64url")}`;
  return `${text}.${sign("sha256", Buffer.from(text), keys[key]).toString("base64url")}`;
}

async function misbehave(context, next) {
  await next();
  if (typeof context.body === "string") context.body = context.body.replace(/@import url\(.*?\);/g, ""); // a web font
  if (context.body?.device_code) context.body.interval = 1;
  if (context.body?.jwks_uri) Object.assign(context.body, fault.discovery);
  if (context.body?.id_token && fault.token) context.body.id_token = forge(context.body.id_token, fault.token);
}

function signingWith(key, algorithm) {
  const provider = new Provider(issuer, {
    clients: [{ ...client, grant_types: ["authorization_code", "urn:ietf:params:oauth:grant-type:device_code"] }],
    clientDefaults: { id_token_signed_response_alg: algorithm },
    jwks: { keys: [key.export({ format: "jwk" })] },
    features: { deviceFlow: { enabled: true } },
    pkce: { required: () => true },
    claims: { profile: ["name"] },
    findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, name: `${sub} 王` }) }),
  });
  provider.use(misbehave);
  return provider.callback();
}

const providers = {
  RS256: signingWith(keys.first, "RS256"),
  PS256: signingWith(keys.second, "PS256"),
  ES256: signingWith(keys.curve, "ES256"),
};

function serve(request, response) {
  if (request.url.startsWith("/test?")) {
    fault = JSON.parse(decodeURIComponent(request.url.slice(6)));
    response.end(String(hanging));
  } else if (fault.hangs) hanging++;
  else if (fault.drops) request.socket.destroy();
  else if (fault.status) response.writeHead(fault.status).end("[".repeat(fault.bytes ?? 1));
  else providers[fault.algorithm ?? "RS256"](request, response);
}

(tls ? createTlsServer(tls, serve) : createServer(serve)).listen(new URL(issuer).port, "127.0.0.1");
