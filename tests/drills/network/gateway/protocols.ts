import { promisify } from "node:util";
import * as grpc from "@grpc/grpc-js";
import type { Echo } from "../../grounds/gateway/pods";
import { baseSections } from "../../grounds/gateway/stack";
import type { GatewayStage } from "../../grounds/gateway/stage";
import type { Drill } from "../../harness/drill";

const [wiki] = baseSections.apps;
const apps = [
  { ...wiki, routes: { "/shop.Orders": 9000 }, grpcPort: 9000 },
  { ...wiki, name: "api", hostname: "api.example.org", grpcPort: wiki.port },
  { ...wiki, name: "plain", hostname: "plain.example.org" },
];
const method = "/shop.Orders/Echo";
const encode = (text: string): Buffer => Buffer.from(text);

function echo(stream: grpc.ServerDuplexStream<string, string>): void {
  stream.on("data", (text: string) => stream.write(text)).on("end", () => stream.end());
}

/** Sends its second message after the answer to the first. @returns the answers and the status */
function call({ authority }: GatewayStage, hostname: string): Promise<string> {
  const credentials = grpc.credentials.createSsl(encode(authority.certificatePem));
  const client = new grpc.Client("ipv4:127.0.0.1:443", credentials, {
    "grpc.ssl_target_name_override": hostname,
    "grpc.default_authority": hostname,
    "grpc.enable_http_proxy": 0,
  });
  const stream = client.makeBidiStreamRequest<string, string>(method, encode, String, {
    deadline: Date.now() + 60_000,
  });
  const answers: string[] = [];
  stream.on("data", (text: string) =>
    answers.push(text) === 1 ? stream.write("b") : stream.end(),
  );
  stream.on("error", () => undefined).write("a");
  return new Promise((resolve) => {
    stream.on("status", ({ code }: grpc.StatusObject) => {
      client.close();
      resolve([...answers, grpc.status[code]].join(" "));
    });
  });
}

export const protocols: Drill<GatewayStage> = {
  name: "protocols",
  description: "gRPC and gRPC-Web reach a pod, and what the manual excludes does not",
  run: async (context) => {
    const { stage } = context;
    const server = new grpc.Server();
    server.register<string, string>(method, echo, encode, String, "bidi");
    const port = await promisify(server.bindAsync.bind(server))(
      "127.0.0.1:0",
      grpc.ServerCredentials.createInsecure(),
    );
    const { objects } = await stage.render({ apps });
    const url = `https://${wiki.hostname}/`;
    await context.step("gRPC", async () => {
      const backends = { "wiki/wiki-routes": port, "api/api": port, "plain/plain": port };
      context.check("rejections", (await stage.load(objects, backends)).rejections, []);
      context.check("on 'port'", await call(stage, "api.example.org"), "a b OK");
      context.check("on a port of 'routes'", await call(stage, wiki.hostname), "a b OK");
      context.check("HTTP beside it", (await stage.request(url)).status, 200);
      context.check("without 'grpcPort'", await call(stage, "plain.example.org"), "UNAVAILABLE");
      context.check("a probe's GET", (await stage.request("https://api.example.org/")).status, 415);
    });
    server.forceShutdown();
    await context.step("what cannot pass", async () => {
      for (const upgrade of ["tailscale-control-protocol", "SPDY/3.1"]) {
        const headers = { connection: "upgrade", upgrade };
        context.check(upgrade, (await stage.request(url, { headers })).status, 403);
      }
      const headers = { cookie: "a".repeat(61 * 1_024) };
      context.check("61 KiB of headers", (await stage.request(url, { headers })).status, 431);
    });
    await context.step("gRPC-Web", async () => {
      const isUnchanged = async (type: string): Promise<boolean> => {
        const { body } = await stage.request(url, {
          method: "POST",
          headers: { "content-type": type },
          body: "AAAAAAA=",
        });
        return body.startsWith("{") && (JSON.parse(body) as Echo).headers["content-type"] === type;
      };
      const types = ["application/grpc-web+proto", "application/grpc-web-text"];
      context.check("it is unchanged", await Promise.all(types.map(isUnchanged)), [true, true]);
      await stage.load(objects.filter(({ kind }) => kind !== "CiliumGatewayClassConfig"));
      context.check("with Cilium's default", await Promise.all(types.map(isUnchanged)), [
        false,
        false,
      ]);
    });
  },
};
