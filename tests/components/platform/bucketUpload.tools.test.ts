import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { buffer } from "node:stream/consumers";
import {
  bucketFolder,
  bucketVariables,
  sourceFile,
  uploadScript,
} from "../../../components/shared/uploads/bucketUpload";
import { rcloneEnvironment } from "../../../cli/stack/bucket/rclone";
import { finished } from "../../support/engine";

const pattern = "*.snap";

const now = Date.now();
const daysAgo = (days: number): Date => new Date(now - days * 86_400_000);
const timeOf = (days: number): string =>
  `${daysAgo(days).toISOString().slice(0, 19).replaceAll(":", "-")}Z`;
const today = timeOf(0);

interface Stored {
  readonly body: Buffer;
  readonly written: Date;
}

const etagOf = (body: Buffer): string => `"${createHash("md5").update(body).digest("hex")}"`;

function listOf(objects: ReadonlyMap<string, Stored>): string {
  const contents = [...objects].map(
    ([name, { body, written }]) =>
      `<Contents><Key>${name.replace(/^\/[^/]+\//, "")}</Key><Size>${body.length}</Size>` +
      `<LastModified>${written.toISOString()}</LastModified><ETag>${etagOf(body)}</ETag></Contents>`,
  );
  return `<ListBucketResult><IsTruncated>false</IsTruncated>${contents.join("")}</ListBucketResult>`;
}

describe("the upload of a backup with credentials that cannot create buckets", () => {
  let directory: string;
  let server: Server;
  /** Requests to the bucket, such as `PUT /backups/etcd/a.snap`. */
  const requests: string[] = [];
  const objects = new Map<string, Stored>();
  let rejectsUploads = false;

  beforeAll(async () => {
    directory = mkdtempSync(path.join(tmpdir(), "hybrid-upload-"));
    server = createServer((request, response) => {
      void buffer(request).then((body) => {
        const { method = "" } = request;
        const { pathname } = new URL(request.url ?? "/", "http://store");
        requests.push(`${method} ${pathname}`);
        const isObject = /^\/[^/]+\/./.test(pathname);
        const stored = objects.get(pathname);
        if (method === "PUT" && (!isObject || rejectsUploads)) {
          response.writeHead(403).end("<Error><Code>AccessDenied</Code></Error>");
        } else if (method === "PUT") {
          objects.set(pathname, { body, written: new Date() });
          response.writeHead(200, { etag: etagOf(body) }).end();
        } else if (method === "GET" && !isObject) {
          response.end(listOf(objects));
        } else if (method === "HEAD" && stored !== undefined) {
          const headers = {
            "content-length": String(stored.body.length),
            "last-modified": stored.written.toUTCString(),
            etag: etagOf(stored.body),
          };
          response.writeHead(200, headers).end();
        } else if (method === "DELETE") {
          objects.delete(pathname);
          response.writeHead(204).end();
        } else {
          response.writeHead(404).end();
        }
      });
    });
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
  });

  afterAll(() => {
    server.close();
    server.closeAllConnections();
    rmSync(directory, { recursive: true });
  });

  beforeEach(() => {
    requests.length = 0;
    rejectsUploads = false;
    objects.clear();
    objects.set("/backups/etcd/notes.txt", { body: Buffer.from("text"), written: daysAgo(99) });
    for (const name of readdirSync(directory))
      rmSync(path.join(directory, name), { recursive: true });
    writeFileSync(path.join(directory, `${today}.snap`), "a backup");
    writeFileSync(path.join(directory, sourceFile), "b-b\n");
  });

  function put(age: number, suffix: string): string {
    const name = timeOf(age) + suffix;
    objects.set(`/backups/etcd/${name}`, { body: Buffer.from("a backup"), written: daysAgo(age) });
    return name;
  }

  const upload = (): Promise<{ readonly code: number; readonly stderr: string }> => {
    const settings = {
      bucket: "backups",
      prefix: "etcd",
      region: "us-east-1",
      cron: "0 3 * * *",
      retentionDays: 30,
      endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    };
    const script = uploadScript(directory, pattern, bucketFolder(settings), 30);
    return finished("sh", ["-c", script], {
      cwd: directory,
      env: {
        ...rcloneEnvironment(),
        ...bucketVariables(settings, { accessKeyId: "id", secretKey: "key" }),
        HOME: directory,
        RCLONE_RETRIES: "1",
        RCLONE_LOG_LEVEL: "ERROR",
      },
    });
  };

  const changes = (): readonly string[] => requests.filter((one) => /^(PUT|DELETE) /.test(one));

  const names = (): readonly string[] =>
    [...objects.keys()].map((key) => path.basename(key)).toSorted();

  /** Puts a backup of each age into the bucket. @returns their names */
  const store = (...ages: readonly number[]): readonly string[] =>
    ages.map((age) => put(age, ".snap"));

  it("uploads the source and the backup, then deletes those with an old successor", async () => {
    const [expired, ...kept] = store(32, 31, 29);
    const { code, stderr } = await upload();
    expect([code, stderr]).toEqual([0, ""]);
    expect(changes()).toEqual([
      `PUT /backups/etcd/${today}-bb.source`,
      `PUT /backups/etcd/${today}.snap`,
      `DELETE /backups/etcd/${expired}`,
    ]);
    expect(names()).toEqual([...kept, `${today}-bb.source`, `${today}.snap`, "notes.txt"]);
  });

  it("keeps the last backup before a quiet month, and that of each earlier source", async () => {
    const [ofRelease, , last, , returned] = store(90, 80, 70, 60, 50);
    const [first, middle] = store(91, 55);
    // The source `aa` returns with a restore.
    const sources = [put(80, "-aa.source"), put(60, "-cc.source"), put(50, "-aa.source")];
    const before = names();
    await upload();
    const deleted = before.filter((name) => !names().includes(name));
    expect(deleted).toEqual([first, `${timeOf(80)}.snap`, last, `${timeOf(60)}.snap`]);
    expect(names()).toEqual(expect.arrayContaining([ofRelease, middle, returned, ...sources]));
  });

  it("takes an unknown source for a new one", async () => {
    writeFileSync(path.join(directory, sourceFile), "");
    for (const age of [50, 40]) put(age, `-${timeOf(age)}.source`);
    store(50, 40);
    await upload();
    expect(changes()).toEqual([
      `PUT /backups/etcd/${today}-${today}.source`,
      `PUT /backups/etcd/${today}.snap`,
    ]);
  });

  it("sends no request for each old file, and names a source once", async () => {
    put(31, "-bb.source");
    store(...Array.from({ length: 722 }, (_, hour) => (hour + 0.5) / 24));
    await upload();
    expect(changes().map((one) => one.split(" ")[0])).toEqual(["PUT", "DELETE"]);
    expect(requests.length).toBeLessThan(15);
  });

  it("deletes nothing if the upload fails", async () => {
    put(50, "-bb.source");
    store(50, 40);
    rejectsUploads = true;
    const { code } = await upload();
    expect(code).not.toBe(0);
    expect(new Set(changes())).toEqual(new Set([`PUT /backups/etcd/${today}.snap`]));
  });
});
