import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import type { Cluster } from "../../../cli/commands/app/deployedApp";
import { sqlOf } from "../../../cli/commands/app/copy/database";
import { asTransaction } from "../../../cli/commands/app/copy/dump";
import {
  cleanScript,
  listScript,
  moveScript,
  unpackScript,
} from "../../../cli/commands/app/copy/scripts";
import { archiverOf } from "../../../cli/commands/app/copy/source";
import {
  type Chunks,
  outputOf,
  type Program,
  textOf,
} from "../../../cli/commands/app/copy/streams";
import { copyIntoVolume, targetOf } from "../../../cli/commands/app/copy/volume";
import { Progress } from "../../../cli/base/terminal/progress";
import { type Json, type JsonObject, numberAt, objectAt } from "../../../config/json";
import { messageOf } from "../../../config/messageOf";
import { writeFiles } from "../import/imported";

const { signal } = new AbortController();
const shell = (script: string, ...args: readonly string[]): Program => ({
  command: ["sh", "-ec", script, "sh", ...args],
  failure: (reason) => new Error(reason),
});

const mount = (name: string) => ({ name, mountPath: `/${name.replace("-", "/")}` });
const spec = {
  securityContext: { runAsUser: 0 },
  volumes: ["data", "var-db"].map((name) => ({
    name,
    persistentVolumeClaim: { claimName: name },
  })),
  containers: [
    { volumeMounts: [mount("var-db")] },
    { securityContext: { runAsUser: 33 }, volumeMounts: [mount("var-db")] },
  ],
  initContainers: [
    { name: "volume-owners", volumeMounts: [mount("data")] },
    { securityContext: { runAsUser: 33 }, volumeMounts: [mount("data")] },
  ],
};
const app = { name: "wiki", kind: "server", workload: { spec: { template: { spec } } } } as const;

/** An API server with one Deployment, whose pods are ready at once. */
function clusterWith({ spec: own }: typeof app.workload) {
  const changes: string[] = [];
  let deployment: JsonObject = { metadata: { name: "wiki" }, spec: { ...own, replicas: 1 } };
  let pod: Json = null;
  const answer = ({
    method,
    path: at,
    body = null,
  }: {
    method: string;
    path: string;
    body?: Json;
  }): Json => {
    if (method === "GET" && at.endsWith("/hybrid-copy")) return pod;
    if (method === "GET") return { items: at.endsWith("/deployments") ? [deployment] : [] };
    if (method === "PATCH") {
      deployment = {
        metadata: { name: "wiki", ...objectAt(body, "metadata") },
        spec: objectAt(body, "spec"),
      };
      changes.push(`replicas ${numberAt(body, "spec", "replicas")}`);
      return null;
    }
    pod = body && {
      ...objectAt(body),
      status: { conditions: [{ type: "Ready", status: "True" }] },
    };
    changes.push(
      pod ? `pod of the user ${numberAt(pod, "spec", "securityContext", "runAsUser")}` : "no pod",
    );
    return pod;
  };
  const cluster = {
    ask: (request: Parameters<typeof answer>[0]) => Promise.resolve(answer(request)),
  };
  return { cluster: cluster as unknown as Cluster, changes };
}

describe("a dump", () => {
  const dump = (body: string): string =>
    `--\n-- PostgreSQL database dump\n--\n${body}\n-- PostgreSQL database dump complete\n`;
  /** One byte at a time, so that each boundary of a chunk occurs. */
  const loaded = async (content: Buffer | string): Promise<string> => {
    const bytes = Readable.from([...Buffer.from(content)].map((byte) => Buffer.of(byte)));
    const sql = await text(asTransaction(await sqlOf(bytes, shell("tail -c +6"), signal)));
    return sql.replaceAll("\r", "").replaceAll(/^(--.*)?\n/gm, "");
  };
  const kept = `CREATE FUNCTION f() AS $_$\nGRANT it's;\n$_$;\nCOPY t (a) FROM stdin;\nDROP 'ü\n\\.\nINSERT INTO t VALUES ('a''\nCOMMIT;\n');\n`;
  const body = `\\restrict k\nDROP TABLE t;\n${kept}ALTER TABLE t OWNER TO old;\nGRANT ALL ON t TO old;\nCOMMENT ON EXTENSION a IS 'one\ntwo';\nCOMMIT;`;

  it.each([
    ["SQL", dump(body)],
    ["gzip", gzipSync(dump(body))],
    ["the custom format", `PGDMP${dump(body)}`],
    ["a byte order mark", `\uFEFF${dump(body)}`],
    ["the line ends of a terminal", dump(body).replaceAll("\n", "\r\n")],
  ])("loses its owners and privileges, but no data, in %s", async (_, content) => {
    expect(await loaded(content)).toBe(`BEGIN;\n${kept}COMMIT;\n`);
  });

  it.each([
    [dump(kept).slice(0, -20), "one without its end"],
    [dump("COPY t (a) FROM stdin;"), "one without its end"],
    ["", "one without its end"],
    [gzipSync(dump(kept)).subarray(0, -4), "cannot be decompressed"],
    [dump("\\connect other"), "one of pg_dumpall"],
    ["-- MariaDB dump\n/*!40101 SET NAMES utf8 */;", "another file"],
    [Buffer.from(`\uFEFF${dump("")}`, "utf16le"), "a text in UTF-16"],
  ])("is not committed if it is unusable (%#)", async (content, message) => {
    await expect(loaded(content)).rejects.toThrow(message);
  });
});

describe("a directory", () => {
  let scratch = "";
  const inVolume = (script: string, target: string, input?: Chunks): Promise<string> =>
    textOf(shell(`cd ${scratch}/volume; ${script}`, target, ""), signal, input);
  const unpack = (source: string): Promise<string> =>
    inVolume(unpackScript, ".", outputOf(archiverOf(source), signal));
  const filesOf = (): readonly string[] =>
    readdirSync(`${scratch}/volume`, { recursive: true, encoding: "utf8" }).toSorted();

  beforeEach(() => {
    scratch = mkdtempSync(path.join(tmpdir(), "copy-"));
    writeFiles(scratch, {
      "old one/.a": "a",
      "old one/b/c d": "c",
      "volume/new": "",
      "bin/ssh": "",
    });
    mkdirSync(`${scratch}/volume/lost+found`);
  });
  afterEach(() => {
    jest.restoreAllMocks();
    rmSync(scratch, { recursive: true });
  });

  it.each([
    [".", [".a", "b", "b/c d", "lost+found"]],
    ["./in", ["in", "in/.a", "in/b", "in/b/c d", "lost+found", "new"]],
  ])("replaces the files of %s", async (target, files) => {
    expect(await inVolume(listScript, target)).toBe(target === "." ? "./new" : "");
    await unpack(`${scratch}/old one`);
    expect(await inVolume(moveScript, target)).toBe("2");
    expect(filesOf()).toEqual(files);
  });

  it("leaves the mode that fsGroup gave the root of the volume", async () => {
    await inVolume("chmod 2775 .", ".");
    await unpack(`${scratch}/old one`);
    await inVolume(moveScript, ".");
    expect(statSync(`${scratch}/volume`).mode & 0o7777).toBe(0o2775);
  });

  it("comes through ssh, and changes nothing if the old host fails", async () => {
    await textOf(
      shell(
        `printf '#!/bin/sh\\nexec sh -c "$3"' >${scratch}/bin/ssh; chmod +x ${scratch}/bin/ssh`,
      ),
      signal,
    );
    jest.replaceProperty(process, "env", { PATH: `${scratch}/bin:${process.env["PATH"] ?? ""}` });
    await unpack(`me@old:${scratch}/old one`);
    expect(readFileSync(`${scratch}/volume/.hybrid-copy/b/c d`, "utf8")).toBe("c");
    await expect(unpack("me@old:/none")).rejects.toThrow("me@old:/none: cannot be read completely");
    await inVolume(cleanScript, ".");
    expect(filesOf()).toEqual(["lost+found", "new"]);
  });

  it.each([
    [false, "expected an empty volume, got files such as new", ["lost+found", "new"]],
    [true, "wiki: copied 2 files, for the user 33", [".a", "b", "b/c d", "lost+found"]],
  ])(
    "is copied while the application is stopped (--replace: %s)",
    async (replace, message, files) => {
      const kubectl = `#!/bin/sh\nuntil [ "$1" = -- ]; do shift; done; shift; cd ${scratch}/volume; exec "$@"`;
      writeFileSync(`${scratch}/bin/kubectl`, kubectl, { mode: 0o755 });
      jest.replaceProperty(process, "env", { PATH: `${scratch}/bin:${process.env["PATH"] ?? ""}` });
      const { cluster, changes } = clusterWith(app.workload);
      let output = "";
      const progress = new Progress({ screen: { write: (line) => (output += line) } });
      const context = { app: { ...app, cluster }, kubeconfig: "", progress, interruption: signal };
      const options = { volume: "/data", owner: undefined, replace };
      await copyIntoVolume(context, archiverOf(`${scratch}/old one`), options).catch(
        (error: unknown) => (output += messageOf(error)),
      );
      expect(output).toContain(message);
      expect(filesOf()).toEqual(files);
      expect(changes).toEqual(["replicas 0", "pod of the user 0", "no pod", "replicas 1"]);
    },
  );

  it("reports the receiver's error, and ends the sender", async () => {
    await expect(
      textOf(shell("echo full >&2; exit 1"), signal, outputOf(shell("exec yes"), signal)),
    ).rejects.toThrow(/^full$/);
  });

  it("refuses a path that does not exist", () => {
    expect(() => archiverOf("./none")).toThrow(
      'expected a directory or host:directory, got "./none"',
    );
  });
});

describe("the target", () => {
  it.each([
    ["/data/", { claim: "data", directory: ".", user: 33 }],
    ["/var/db/pgdata", { claim: "var-db", directory: "./pgdata", user: 0 }],
  ])("of %s has the user who mounts it", (volume, target) => {
    expect(targetOf(app, volume)).toEqual(target);
  });

  it.each([undefined, "/var", "/data/../etc"])("is not guessed for %s", (volume) => {
    expect(() => targetOf(app, volume)).toThrow("Fix: choose from /data, /var/db");
  });
});
