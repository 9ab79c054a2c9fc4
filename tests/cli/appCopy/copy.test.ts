import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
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
  type PipedProgram,
  pipeThrough,
} from "../../../cli/commands/app/copy/streams";
import { copyTargetOf } from "../../../cli/commands/app/copy/volume";
import { fakeContext, fakeMachine } from "../../support/runHybrid";
import { writeFiles } from "../import/imported";

const context = fakeContext({}, fakeMachine({ programs: { sh: "real" } }));
const textOf = async (program: PipedProgram, input?: Chunks): Promise<string> =>
  (await text(pipeThrough(context, program, input))).trim();
const shell = (script: string, ...args: readonly string[]): PipedProgram => ({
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
const app = { name: "wiki", workload: { spec: { template: { spec } } } };

describe("a dump", () => {
  const dump = (body: string): string =>
    `--\n-- PostgreSQL database dump\n--\n${body}\n-- PostgreSQL database dump complete\n`;
  /** One byte at a time, so that each boundary of a chunk occurs. */
  const loaded = async (content: Buffer | string): Promise<string> => {
    const bytes = Readable.from([...Buffer.from(content)].map((byte) => Buffer.of(byte)));
    const sql = await text(asTransaction(await sqlOf(context, bytes, shell("tail -c +6"))));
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
    [dump("CREATE EXTENSION a;"), "one without tables"],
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
    textOf(shell(`cd ${scratch}/volume; ${script}`, target, ""), input);
  const unpack = (source: string): Promise<string> =>
    inVolume(unpackScript, ".", pipeThrough(context, archiverOf(source)));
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

  it("leaves a directory of a share as it is, and the files that another application copies", async () => {
    const inShare = (script: string, input?: Chunks) =>
      inVolume(`SHARE=-wiki; ${script}`, "./media", input);
    await inVolume(
      "mkdir -m 777 media .hybrid-copy-blog; touch media/old .hybrid-copy-blog/half",
      ".",
    );
    await inShare(unpackScript, pipeThrough(context, archiverOf(`${scratch}/old one`)));
    expect(await inShare(moveScript)).toBe("2");
    expect(statSync(`${scratch}/volume/media`).mode & 0o7777).toBe(0o777);
    expect(filesOf()).toEqual(expect.arrayContaining([".hybrid-copy-blog/half", "media/b/c d"]));
    expect(filesOf()).not.toContain("media/old");
  });

  it("comes through ssh, and changes nothing if the old host fails", async () => {
    await textOf(
      shell(
        `printf '#!/bin/sh\\nexec sh -c "$3"' >${scratch}/bin/ssh; chmod +x ${scratch}/bin/ssh`,
      ),
    );
    jest.replaceProperty(process, "env", { PATH: `${scratch}/bin:${process.env["PATH"] ?? ""}` });
    await unpack(`me@old:${scratch}/old one`);
    expect(readFileSync(`${scratch}/volume/.hybrid-copy/b/c d`, "utf8")).toBe("c");
    await expect(unpack("me@old:/none")).rejects.toThrow("me@old:/none: cannot be read completely");
    await inVolume(cleanScript, ".");
    expect(filesOf()).toEqual(["lost+found", "new"]);
  });

  it("reports the receiver's error, and ends the sender", async () => {
    await expect(
      textOf(shell("echo full >&2; exit 1"), pipeThrough(context, shell("exec yes"))),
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
    expect(copyTargetOf(app, volume)).toEqual(target);
  });

  describe("in a share", () => {
    const [name, other] = ["shared-0123abcd-4567cdef", "shared-89abcdef"];
    const volumeMounts = [
      { name, mountPath: "/data/films", subPath: "media/films" },
      { name: other, mountPath: "/old", readOnly: true },
    ];
    const volumes = [name, other].map((one) => ({
      name: one,
      persistentVolumeClaim: { claimName: one },
    }));
    const appWith = (own: readonly string[]) => ({
      name: "wiki",
      workload: {
        spec: {
          template: {
            spec: {
              volumes: [...spec.volumes.filter((one) => own.includes(one.name)), ...volumes],
              containers: [{ volumeMounts: [...own.map(mount), ...volumeMounts] }],
            },
          },
        },
      },
    });

    it.each([
      ["/data/films/new", name, "./media/films/new"],
      ["/data/films2", "data", "./films2"],
      [`${name}/media/films`, name, "./media/films"],
      [undefined, "data", "."],
    ])("is the directory that the application has at %s", (volume, claim, directory) => {
      expect(copyTargetOf(appWith(["data"]), volume)).toMatchObject({ claim, directory });
    });

    it.each([undefined, "/old"])("is never the whole share, nor a read-only one (%s)", (volume) => {
      expect(() => copyTargetOf(appWith([]), volume)).toThrow(/Fix: choose from \/data\/films$/);
    });
  });

  it.each([undefined, "/var", "/data/../etc"])("is not guessed for %s", (volume) => {
    expect(() => copyTargetOf(app, volume)).toThrow("Fix: choose from /data, /var/db");
  });
});
