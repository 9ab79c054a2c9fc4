import { generateKeyPairSync, type KeyObject, sign } from "node:crypto";
import { once } from "node:events";
import { request } from "node:http";
import { createServer } from "node:https";
import { pipeline } from "node:stream";
import { drillAddress } from "../../grounds/realNode/network";
import type { RealNodeStage } from "../../grounds/realNode/stage";
import { serverPods } from "../../../../platform/features/buckets/requests";
import { bucketsUrl, gitlabHost } from "../../grounds/realNode/selfService/setup";

export const newKeys = () => generateKeyPairSync("rsa", { modulusLength: 2_048 });

const keys = newKeys();
const kid = "drill";

/** The ID token of a job on the default branch of a project. */
export function idToken(
  project: string,
  claims: object = {},
  key: KeyObject = keys.privateKey,
): string {
  const now = Math.floor(Date.now() / 1_000);
  const payload = {
    iss: `https://${gitlabHost}`,
    aud: bucketsUrl,
    sub: `project_path:${project}:ref_type:branch:ref:main`,
    project_path: project,
    namespace_path: project.replace(/\/[^/]*$/, ""),
    ref: "main",
    ref_protected: "true",
    iat: now,
    nbf: now - 5,
    exp: now + 3_600,
    ...claims,
  };
  const text = [{ alg: "RS256", typ: "JWT", kid }, payload]
    .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
    .join(".");
  return `${text}.${sign("sha256", Buffer.from(text), key).toString("base64url")}`;
}

/** Serves the keys of GitLab. In place of the Gateway, it forwards the host name of the buckets to `server`. */
export async function startServers({ authority }: RealNodeStage, server: string): Promise<void> {
  const names = [gitlabHost, new URL(bucketsUrl).host];
  const signed = await authority.sign({ subject: "CN=drill", names });
  const jwk = { ...keys.publicKey.export({ format: "jwk" }), kid, use: "sig", alg: "RS256" };
  const tls = { cert: signed.certificatePem, key: signed.privateKeyPem };
  const listener = createServer(tls, (incoming, response) => {
    const { method, url: path } = incoming;
    if (incoming.headers.host === gitlabHost) {
      response.writeHead(path === "/oauth/discovery/keys" ? 200 : 404);
      response.end(JSON.stringify({ keys: [jwk] }));
      return;
    }
    const headers = { ...incoming.headers, "x-forwarded-proto": "https" };
    const outgoing = request(
      { host: server, port: serverPods.port, method, path, headers },
      (answer) => {
        response.writeHead(answer.statusCode ?? 502, answer.headers);
        answer.pipe(response);
      },
    );
    pipeline(incoming, outgoing, (error) => error && response.destroy());
  }).listen(443, drillAddress);
  await once(listener, "listening");
}
