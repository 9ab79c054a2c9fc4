import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { attempt } from "../../grounds/daemons/command";
import { runInside } from "../../grounds/daemons/inside";
import { missingPrerequisites } from "../../grounds/daemons/prerequisites";
import { type DaemonStage, runDrills } from "../../grounds/daemons/run";
import type { Drill } from "../../harness/drill";
import { keeperName } from "../../../../platform/features/buckets/access";
import { startCluster } from "./cluster";
import { boot, key, prepare, url } from "./pod";

/* `node start.js tests/drills/features/buckets/main.ts`. Exit code 0: passed; 1: failed; 3: a prerequisite is missing. */

/** A signed GET, or a PUT of `content`. */
function request(path: string, content?: string, user = key) {
  const args = [
    ["-fsS", "--noproxy", "*", "--aws-sigv4", "aws:amz:us-east-1:s3", "-u", `${user}:${key}`],
    [
      "-H",
      "x-amz-content-sha256: UNSIGNED-PAYLOAD",
      "-H",
      "Content-Type: application/octet-stream",
    ],
    content === undefined ? [] : ["-X", "PUT", "--data-binary", "@-"],
  ];
  return attempt("curl", [...args.flat(), url + path], content);
}

const powerFailure: Drill<DaemonStage> = {
  name: "power failure",
  description: "the uploads of an application, and of a tenant with a quota, are on the disk",
  run: async (context) => {
    const cutPower = await boot();
    context.check("a tenant's bucket", (await request("/alice.site", "")).stderr, "");
    // The largest has several chunks.
    const objects = [5_000_000, 50_000, 5].flatMap((bytes) =>
      ["app-wiki", "alice.site"].map(
        (bucket) => [`/${bucket}/${bytes}/file`, randomBytes(bytes).toString("hex")] as const,
      ),
    );
    for (const [path, content] of objects) {
      context.check(`upload of ${path}`, (await request(path, content)).stderr, "");
    }
    await cutPower();
    const stop = await boot();
    for (const [path, content] of objects) {
      const isIntact = async () => {
        const { stdout, stderr } = await request(path);
        return stdout === content || stderr;
      };
      await context.eventually(`${path} afterwards`, true, isIntact, 30);
    }
    context.check("a new upload", (await request("/app-wiki/new", "text")).stderr, "");
    await stop();
  },
};

const publicRead = (bucket: string): string =>
  JSON.stringify({
    Version: "2012-10-17",
    Statement: [
      {
        Effect: "Allow",
        Principal: "*",
        Action: "s3:GetObject",
        Resource: `arn:aws:s3:::${bucket}/*`,
      },
    ],
  });

const removal: Drill<DaemonStage> = {
  name: "removal",
  description: "a public bucket becomes private when its Bucket is deleted, and keeps its data",
  run: async (context) => {
    const kubectl = await startCluster(["alice.deleted", "alice.kept", "removed.site"]);
    await boot();
    const buckets = ["alice.deleted", "alice.kept", "app-wiki"];
    for (const bucket of [...buckets, "removed.site"]) {
      await request(`/${bucket}`, "");
      await request(`/${bucket}/page`, "text");
      await request(`/${bucket}?policy=`, publicRead(bucket));
    }
    const strangers = (): Promise<number[]> =>
      Promise.all(buckets.map(async (bucket) => (await fetch(`${url}/${bucket}/page`)).status));
    await context.eventually("strangers read all three", [200, 200, 200], strangers);

    await kubectl("delete clusterrolebinding hybrid-seaweedfs");
    await kubectl("-n tenant-alice delete bucket deleted");
    await sleep(35_000);
    context.check("while the API server refuses the keeper", await strangers(), [200, 200, 200]);
    await kubectl(
      "create clusterrolebinding again --clusterrole=hybrid-seaweedfs --serviceaccount=seaweedfs:seaweedfs",
    );
    await context.eventually("only the deleted one closes", [403, 200, 200], strangers, 120);
    context.check("a removed tenant's", (await fetch(`${url}/removed.site/page`)).status, 403);
    context.check("its key still reads it", (await request("/alice.deleted/page")).stdout, "text");
    const ofKeeper = await request("/alice.deleted/page", undefined, keeperName);
    context.check("the keeper's key does not", ofKeeper.stderr.includes("403"), true);

    await kubectl("delete customresourcedefinition buckets.hybrid.cluster");
    await context.eventually("without self-service", [403, 403, 200], strangers, 120);
  },
};

const missing = (): readonly string[] => [
  ...(process.getuid?.() === 0 ? [] : ["loop devices: only root can mount them; run as root"]),
  ...missingPrerequisites({
    programs: ["weed", "kube-apiserver", "kubectl"],
    commands: { curl: "curl", "mkfs.ext4": "e2fsprogs", xfs_io: "xfsprogs" },
    devices: ["/dev/loop-control"],
  }),
];

runInside(__filename, missing, async () => {
  await prepare();
  return runDrills({ signal: new AbortController().signal }, [powerFailure, removal]);
});
