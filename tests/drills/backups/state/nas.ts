import { once } from "node:events";
import { readFileSync } from "node:fs";
import { request } from "node:http";
import { createServer } from "node:https";
import { run } from "../../grounds/daemons/command";
import { s3 } from "./stage";

export const nasEndpoint = "https://127.0.0.1:9441";

/** Serves the S3 server with the certificate of a private root, for one access key. @returns its end */
export async function startNas(rootFile: string, accessKeyId: string): Promise<() => void> {
  const keyFile = "/run/state/nas.key";
  const subject = ["-subj", "/CN=nas", "-addext", "subjectAltName=IP:127.0.0.1"];
  const files = ["-keyout", keyFile, "-out", rootFile];
  await run("openssl", ["req", "-x509", "-newkey", "rsa:2048", "-nodes", ...subject, ...files]);
  const tls = { key: readFileSync(keyFile), cert: readFileSync(rootFile) };
  const server = createServer(tls, (incoming, response) => {
    const { method, url = "", headers } = incoming;
    // rclone signs small uploads in the URL.
    if (!`${headers.authorization ?? ""} ${url}`.includes(`Credential=${accessKeyId}`)) {
      response.writeHead(403).end("<Error><Code>InvalidAccessKeyId</Code></Error>");
      return;
    }
    const forwarded = request(`http://${s3}${url}`, { method, headers }, (answer) => {
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
    });
    incoming.pipe(forwarded);
  }).listen(Number(new URL(nasEndpoint).port), "127.0.0.1");
  await once(server, "listening");
  return () => {
    server.close().closeAllConnections();
  };
}
