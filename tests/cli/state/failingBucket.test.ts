import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { listLocks } from "../../../cli/backups/state/locks";
import { Remote } from "../../../cli/backups/state/remote";
import { fakeContext, fakeMachine } from "../../support/runHybrid";

/* With the real rclone. */

const { bucket } = fakeContext({}, fakeMachine({ programs: { rclone: "real" } }));
const status = { list: 200, file: 200 };
let key: string | undefined;

const server = createServer(({ url = "" }, response) => {
  const code = url.includes("prefix=") ? status.list : status.file;
  const prefix = new URL(url, "http://store").searchParams.get("prefix");
  const contents =
    key?.replace(/[^/]+$/, "") === prefix
      ? `<Contents><Key>${key}</Key><Size>2</Size><LastModified>2026-11-21T03:13:00Z</LastModified></Contents>`
      : "";
  response
    .writeHead(code)
    .end(
      code === 200
        ? `<ListBucketResult><IsTruncated>false</IsTruncated>${contents}</ListBucketResult>`
        : `<Error><Code>${code === 404 ? "NoSuchBucket" : "AccessDenied"}</Code></Error>`,
    );
});

beforeAll(() => once(server.listen(0, "127.0.0.1"), "listening"));
afterAll(() => void server.close());
beforeEach(() => {
  Object.assign(status, { list: 200, file: 403 });
  key = undefined;
});

const endpoint = (): string => `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

const remote = (): Remote =>
  Remote.ofBucket(bucket, {
    settings: {
      bucket: "backups",
      prefix: "main/state",
      endpoint: endpoint(),
      region: "eu",
      cron: "",
      retentionDays: 30,
    },
    keys: { accessKeyId: "key-id", secretKey: "key-secret" },
  });

it("a new prefix has no backups, and a missing bucket is an error", async () => {
  expect(await remote().list()).toEqual([]);
  status.list = 404;
  await expect(remote().list()).rejects.toThrow(`the bucket '${endpoint()}/backups/main/state'`);
});

it.each([403, 404])("a download that gets %d is not an empty file", async (code) => {
  status.file = code;
  await expect(remote().download("a.age")).rejects.toThrow(`the bucket '${endpoint()}/backups`);
});

it("a lock that is listed and refused is not absent", async () => {
  key = ".pulumi/locks/organization/hybrid/main/a.json";
  const keys = { AWS_ACCESS_KEY_ID: "key-id", AWS_SECRET_ACCESS_KEY: "key-secret" };
  const replaced = jest.replaceProperty(process, "env", { ...process.env, ...keys });
  const locks = listLocks(bucket, `s3://state?region=eu&endpoint=${endpoint()}`, "hybrid", "main");
  await expect(locks).rejects.toThrow("cannot be read");
  replaced.restore();
});
