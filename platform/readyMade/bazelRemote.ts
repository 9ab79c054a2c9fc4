import { images } from "../../catalog/images";
import type { ReadyMade } from "./entry";

const defaultGiB = 50;

/** It checks the password at each request, which is too slow with bcrypt. SHA-1 is enough for a random one. */
const passwordFile = `digest=$(printf %s "$PASSWORD" | sha1sum | cut -c 1-40 | xxd -r -p | base64)
echo "bazel:{SHA}$digest" >"$BAZEL_REMOTE_HTPASSWD_FILE"`;

/** The limit counts neither the file system's own blocks nor running uploads. */
function cacheGiB(volumes: unknown): number {
  const size = Number((volumes as Record<string, unknown> | undefined)?.["/data"] ?? defaultGiB);
  return Math.max(1, Math.floor(0.8 * size));
}

export const bazelRemote: ReadyMade = {
  title: "bazel-remote",
  purpose: "remote cache for Bazel",
  repositories: ["docker.io/buchgr/bazel-remote-cache", "quay.io/bazel-remote/bazel-remote"],
  firstLogin: {
    user: "bazel",
    secret: "PASSWORD",
    note: "Put both into ~/.netrc, and pass the address to Bazel as --remote_cache.",
  },
  // It takes them for the directories of its first versions.
  cleans: { directories: ["/data/ac", "/data/cas", "/data/raw"], startedMark: "/data/cas.v2" },
  limits: () => ({
    variables: { "BAZEL_REMOTE_(DIR|HTTP_ADDRESS)": "the arguments of its image override it" },
    mounts: { "/data/.+": "it exits if /data has anything but its cache" },
    minimumGiB: { "/data": 2 },
  }),
  settings: ({ own }) => ({
    image: "docker.io/buchgr/bazel-remote-cache:v2.6.2",
    site: "home",
    port: 8080,
    // gRPC, for applications that call it.
    ports: [{ port: 9092 }],
    env: {
      BAZEL_REMOTE_MAX_SIZE: String(cacheGiB(own["volumes"])),
      BAZEL_REMOTE_HTPASSWD_FILE: "/auth/htpasswd",
      BAZEL_REMOTE_ACCESS_LOG_LEVEL: "none",
    },
    secrets: { PASSWORD: { generate: 32 } },
    // The image has no shell.
    setup: [{ name: "password", image: images.busybox, script: passwordFile }],
    scratch: ["/auth"],
    volumes: { "/data": defaultGiB },
    skipBackup: ["/data"],
    egress: "none",
    user: 65_532,
    memoryMiB: 128,
    memoryLimitMiB: 1024,
  }),
};
