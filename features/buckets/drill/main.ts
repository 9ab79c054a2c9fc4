import { randomBytes } from "node:crypto";
import { attempt } from "../../../drills/grounds/daemons/command";
import { runInside } from "../../../drills/grounds/daemons/inside";
import { missingPrerequisites } from "../../../drills/grounds/daemons/prerequisites";
import { type DaemonStage, runDrills } from "../../../drills/grounds/daemons/run";
import type { Drill } from "../../../drills/harness/drill";
import { boot, key, prepare, url } from "./pod";

/* `node start.js features/buckets/drill/main.ts`. Exit code 0: passed; 1: failed; 3: a prerequisite is missing. */

/** A signed GET, or a PUT of `content`. */
function request(path: string, content?: string) {
  const args = [
    ["-fsS", "--noproxy", "*", "--aws-sigv4", "aws:amz:us-east-1:s3", "-u", `${key}:${key}`],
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
    await prepare();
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
    await boot();
    for (const [path, content] of objects) {
      const isIntact = async () => {
        const { stdout, stderr } = await request(path);
        return stdout === content || stderr;
      };
      await context.eventually(`${path} afterwards`, true, isIntact, 30);
    }
    context.check("a new upload", (await request("/app-wiki/new", "text")).stderr, "");
  },
};

const missing = (): readonly string[] => [
  ...(process.getuid?.() === 0 ? [] : ["loop devices: only root can mount them; run as root"]),
  ...missingPrerequisites({
    programs: ["weed"],
    commands: { curl: "curl", "mkfs.ext4": "e2fsprogs", xfs_io: "xfsprogs" },
    devices: ["/dev/loop-control"],
  }),
];

runInside(__filename, missing, () =>
  runDrills({ signal: new AbortController().signal }, [powerFailure]),
);
