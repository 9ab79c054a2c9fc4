import { createServer } from "node:http";
import type { ClientHttp2Session } from "node:http2";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { seconds, until } from "../../grounds/daemons/command";
import { listen } from "../../grounds/gateway/pods";
import { baseSections } from "../../grounds/gateway/stack";
import { envoyLimitMiB, type GatewayStage } from "../../grounds/gateway/stage";
import { CannotRunError } from "../../harness/cannotRunError";
import type { Drill, DrillContext } from "../../harness/drill";

const [{ hostname }] = baseSections.apps;
const transferCount = 32;
/** More than Envoy and the kernel buffer for one transfer. */
const fileMiB = 48;
/** Where all receivers wait until the buffers are full. Envoy takes more from a sender once its receiver has read a part. */
const pausesMiB = [0, 4];
const mebibyte = Buffer.alloc(2 ** 20);

type Direction = "upload" | "download";

/** @returns how many files arrived whole */
async function transfer(
  context: DrillContext<GatewayStage>,
  direction: Direction,
): Promise<number> {
  const { stage } = context;
  let sentMiB = 0;
  function* chunks(): Generator<Buffer> {
    for (let index = 0; index < fileMiB; index += 1) {
      sentMiB += 1;
      yield mebibyte;
    }
  }
  const file = (): Readable => Readable.from(chunks(), { objectMode: false });
  let allowedMiB = 0;
  const receive = async (stream: AsyncIterable<Buffer>): Promise<number> => {
    let bytes = 0;
    for await (const chunk of stream) {
      bytes += chunk.length;
      await until(() => Promise.resolve(bytes <= allowedMiB * mebibyte.length), Infinity);
    }
    return bytes;
  };
  const pod = createServer({ requestTimeout: 0 }, (request, response) => {
    if (direction === "download") file().pipe(response);
    else
      void receive(request)
        .catch(() => 0)
        .then((bytes) => response.end(String(bytes)));
  });
  const visit = async (session: ClientHttp2Session): Promise<number> => {
    const stream = session.request({ ":method": direction === "upload" ? "PUT" : "GET" });
    for (const one of [session, stream]) one.on("error", () => undefined);
    return direction === "upload" ? Number(await text(file().pipe(stream))) : receive(stream);
  };

  await stage.load((await stage.render()).objects, { "wiki/wiki": await listen(pod) });
  const sessions = Array.from({ length: transferCount }, () => stage.http2(hostname));
  const visits = sessions.map((one) => visit(one).catch(() => 0));
  for (allowedMiB of pausesMiB) {
    let before: number;
    do {
      before = sentMiB;
      await seconds(3);
    } while (before !== sentMiB);
    context.measure(
      `in buffers after ${allowedMiB} MiB`,
      `${sentMiB - transferCount * allowedMiB} MiB`,
    );
  }
  context.check(
    "all senders wait",
    sentMiB > transferCount && sentMiB < transferCount * fileMiB,
    true,
  );
  context.check("protocols", [...new Set(sessions.map((one) => one.alpnProtocol))], ["h2"]);
  allowedMiB = fileMiB;
  const sizes = await Promise.all(visits);
  for (const session of sessions) session.destroy();
  pod.close();
  return sizes.filter((bytes) => bytes === fileMiB * mebibyte.length).length;
}

export const transfers: Drill<GatewayStage> = {
  name: "transfers",
  description: `${transferCount} large transfers over HTTP/2 to slow receivers, under Envoy's enforced memory limit`,
  run: async (context) => {
    const { envoy } = context.stage;
    if (envoy.cgroup === undefined) {
      throw new CannotRunError("cgroup v1: has no memory controller; use a machine that has it");
    }
    const limitMiB = envoyLimitMiB((await context.stage.render()).objects);
    for (const direction of ["upload", "download"] as const) {
      await context.step(`${direction}s`, async () => {
        context.check("whole files", await transfer(context, direction), transferCount);
        context.check("Envoy runs", envoy.isRunning, true);
        if (envoy.isRunning) context.measure("peak", `${envoy.peakMiB()} of ${limitMiB} MiB`);
      });
    }
  },
};

/** Gunicorn's default, the shortest of the common servers. Node.js, uvicorn and Apache wait 5 s. */
const podIdleSeconds = 2;

export const idleConnections: Drill<GatewayStage> = {
  name: "idle connections",
  description: "Envoy closes an idle connection before its pod does, and waits for a slow answer",
  run: async (context) => {
    const { stage } = context;
    const pod = createServer((_, response) => {
      void seconds(podIdleSeconds + 1).then(() => response.end());
    });
    const closed = new Promise<string>((resolve) => {
      pod.on("connection", (socket) =>
        socket.on("end", () => {
          resolve("Envoy");
        }),
      );
    });
    await stage.load((await stage.render()).objects, { "wiki/wiki": await listen(pod) });
    context.check("a slow answer", (await stage.request(`https://${hostname}/`)).status, 200);
    const first = await Promise.race([closed, seconds(podIdleSeconds).then(() => "the pod")]);
    context.check("who closes first", first, "Envoy");
    pod.close();
  },
};
