import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { buffer } from "node:stream/consumers";
import {
  bucketFolder,
  bucketVariables,
  uploadScript,
} from "../../../components/platform/bucketUpload";
import { rcloneEnvironment } from "../../../cli/stack/bucket/rclone";
import { finished } from "../../support/engine";

const hasRclone = spawnSync("rclone", ["version"]).status === 0;
const describeUpload = hasRclone ? describe : describe.skip;

const pattern = "*.snap";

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

describeUpload("the upload of a backup with credentials that cannot create buckets", () => {
  let directory: string;
  let server: Server;
  /** Requests to the bucket, such as `PUT /backups/etcd/a.snap`. */
  const requests: string[] = [];
  const objects = new Map<string, Stored>();
  let rejectsUploads = false;

  beforeAll(async () => {
    directory = mkdtempSync(path.join(tmpdir(), "hybrid-upload-"));
    writeFileSync(path.join(directory, "new.snap"), "a backup");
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
    const expired = { body: Buffer.from("a backup"), written: new Date("2020-01-01") };
    objects.set("/backups/etcd/old.snap", expired);
    objects.set("/backups/etcd/notes.txt", expired);
  });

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

  it("uploads the backup, then deletes expired ones", async () => {
    const { code, stderr } = await upload();
    expect([code, stderr]).toEqual([0, ""]);
    expect(changes()).toEqual(["PUT /backups/etcd/new.snap", "DELETE /backups/etcd/old.snap"]);
    expect([...objects.keys()]).toEqual(["/backups/etcd/notes.txt", "/backups/etcd/new.snap"]);
  });

  it("deletes nothing if the upload fails", async () => {
    rejectsUploads = true;
    const { code } = await upload();
    expect(code).not.toBe(0);
    expect(new Set(changes())).toEqual(new Set(["PUT /backups/etcd/new.snap"]));
  });
});
