import { createHash } from "node:crypto";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
} from "node:fs";
import { writeFileSync } from "node:fs";
import { type Server, createServer, request } from "node:http";
import { tmpdir } from "node:os";
import path from "node:path";
import { type Finished, finished, root } from "../support/engine";

const arch = process.arch === "arm64" ? "arm64" : "amd64";
const program = Buffer.from("#!/bin/sh\necho released\n");
const sha256 = (data: Buffer): string => createHash("sha256").update(data).digest("hex");
const temporary = mkdtempSync(path.join(tmpdir(), "hybrid-release-"));

/** Files of the release hosts by `<host>/<path>`. With `isCut`, the transfer ends early. */
let served: Record<
  string,
  { readonly body: Buffer; readonly isCut?: boolean; readonly status?: number }
> = {};
let asked: string[] = [];
let hosts: Server;
let mirror: string;

async function listening(server: Server): Promise<string> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  const address = server.address();
  if (address === null || typeof address === "string") throw new Error("the server has no port");
  return `http://127.0.0.1:${address.port}`;
}

function tarball(member: string, content: Buffer = program): Buffer {
  const directory = mkdtempSync(path.join(temporary, "tar-"));
  mkdirSync(path.join(directory, path.dirname(member)), { recursive: true });
  writeFileSync(path.join(directory, member), content);
  return execFileSync("tar", ["-cz", "-C", directory, member]);
}

/** A checkout that contains only the scripts. */
function checkout(): string {
  const directory = mkdtempSync(path.join(temporary, "checkout-"));
  for (const script of ["release.sh", "requirements.sh", "condaForge.sh", "step.sh"]) {
    cpSync(path.join(root, "tools", script), path.join(directory, "tools", script));
  }
  cpSync(path.join(root, "tools/pulumi/go.mod"), path.join(directory, "tools/pulumi/go.mod"));
  return directory;
}

const install = (
  directory: string,
  [tool, version]: readonly [string, string],
  environment: NodeJS.ProcessEnv = {},
): Promise<Finished> => {
  const target = `.tools/bin/${tool}`;
  const build = ["bash", "-c", `mkdir -p .tools/bin && echo built > ${target}`];
  const args = [tool, version, target, "--", ...build];
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/proxy$|^RELEASES$/i.test(name),
  );
  const env = {
    ...Object.fromEntries(inherited),
    RELEASE_MIRROR: mirror,
    XDG_CACHE_HOME: path.join(directory, "cache"),
    ...environment,
  };
  return finished("tools/release.sh", args, { cwd: directory, env });
};

const installed = (directory: string, tool: string): string =>
  readFileSync(path.join(directory, ".tools/bin", tool), "utf8").trim();

const kubectl = `dl.k8s.io/v1.2.3/bin/linux/${arch}/kubectl`;
const kubectlRelease = {
  [kubectl]: { body: program },
  [`${kubectl}.sha256`]: { body: Buffer.from(sha256(program)) },
};

beforeAll(async () => {
  hosts = createServer((incoming, response) => {
    const name = (incoming.url ?? "").slice(1);
    asked.push(name);
    const file = served[name];
    if (file === undefined) {
      response.writeHead(404).end();
      return;
    }
    const { body, isCut = false, status = 200 } = file;
    response.writeHead(status, { "content-length": body.length });
    if (isCut) response.write(body.subarray(0, 5), () => response.destroy());
    else response.end(body);
  });
  mirror = await listening(hosts);
});

beforeEach(() => {
  served = {};
  asked = [];
});

afterAll(() => {
  hosts.close();
  rmSync(temporary, { recursive: true, force: true });
});

describe("an official release", () => {
  it("is installed if its checksum matches, and cached for other checkouts", async () => {
    served = kubectlRelease;
    const first = checkout();
    expect(await install(first, ["kubectl", "1.2.3"])).toMatchObject({ code: 0, stderr: "" });
    expect(installed(first, "kubectl")).toContain("echo released");

    const second = checkout();
    asked = [];
    const cache = { XDG_CACHE_HOME: path.join(first, "cache") };
    expect(await install(second, ["kubectl", "1.2.3"], cache)).toMatchObject({ code: 0 });
    expect(installed(second, "kubectl")).toContain("echo released");
    expect(asked).toEqual([]);
  });

  it.each([
    {
      tool: "etcdctl",
      release: "github.com/etcd-io/etcd/releases/download/v1.2.3",
      file: `etcd-v1.2.3-linux-${arch}.tar.gz`,
      member: `etcd-v1.2.3-linux-${arch}/etcdctl`,
      sums: "SHA256SUMS",
    },
    {
      tool: "pulumi",
      release: "github.com/pulumi/pulumi/releases/download/v1.2.3",
      file: `pulumi-v1.2.3-linux-${arch === "amd64" ? "x64" : arch}.tar.gz`,
      member: "pulumi/pulumi",
      sums: "pulumi-1.2.3-checksums.txt",
    },
    {
      tool: "helm",
      release: "get.helm.sh",
      file: `helm-v1.2.3-linux-${arch}.tar.gz`,
      member: `linux-${arch}/helm`,
      sums: `helm-v1.2.3-linux-${arch}.tar.gz.sha256sum`,
    },
  ])("is unpacked for $tool", async ({ tool, release, file, member, sums }) => {
    const archive = tarball(member);
    const list = `${"0".repeat(64)}  other.tar.gz\n${sha256(archive)}  ${file}\n`;
    served = {
      [`${release}/${file}`]: { body: archive },
      [`${release}/${sums}`]: { body: Buffer.from(list) },
    };
    const directory = checkout();
    expect(await install(directory, [tool, "1.2.3"])).toMatchObject({ code: 0, stderr: "" });
    expect(installed(directory, tool)).toContain("echo released");
  });

  it("is neither installed nor cached if its checksum differs", async () => {
    served = { ...kubectlRelease, [kubectl]: { body: Buffer.from("something else") } };
    const directory = checkout();
    const { code, stderr } = await install(directory, ["kubectl", "1.2.3"]);
    expect(code).toBe(1);
    expect(stderr).toMatch(
      /kubectl: its SHA-256 is not the published one, got [0-9a-f]{64}, expected/,
    );
    expect(stderr).toContain("RELEASES=off");
    expect(existsSync(path.join(directory, ".tools/bin/kubectl"))).toBe(false);
    const left = readdirSync(path.join(directory, "cache"), {
      recursive: true,
      withFileTypes: true,
    });
    expect(left.filter((entry) => entry.isFile())).toEqual([]);
  });

  it("is cached for the Gateway API only if its manifests are the pinned ones", async () => {
    const directory = checkout();
    const manifest = "config/crd/standard/gateways.yaml";
    mkdirSync(path.join(directory, "tools/gateway-api"));
    writeFileSync(
      path.join(directory, "tools/gateway-api/manifests.sha256"),
      `${sha256(program)}\n`,
    );
    const installWith = (content: Buffer): Promise<Finished> => {
      const body = tarball(`gateway-api-1.2.3/${manifest}`, content);
      served = {
        "github.com/kubernetes-sigs/gateway-api/archive/refs/tags/v1.2.3.tar.gz": { body },
      };
      return install(directory, ["gateway-api", "1.2.3"]);
    };
    const wrong = await installWith(Buffer.from("something else"));
    expect(wrong.code).toBe(1);
    expect(wrong.stderr).toContain("the SHA-256 of its manifests is not the pinned one");
    expect(wrong.stderr).toContain("write the new checksum to tools/gateway-api/manifests.sha256");
    expect(await installWith(program)).toMatchObject({ code: 0, stderr: "" });
    expect(installed(directory, `gateway-api/${manifest}`)).toContain("echo released");
  });

  it("is downloaded through the user's proxy", async () => {
    served = kubectlRelease;
    const through: string[] = [];
    const proxy = createServer((incoming, response) => {
      through.push(incoming.url ?? "");
      request(`${mirror}${new URL(incoming.url ?? "").pathname}`, (answer) => {
        response.writeHead(answer.statusCode ?? 500, answer.headers);
        answer.pipe(response);
      }).end();
    });
    const http_proxy = await listening(proxy);
    const directory = checkout();
    // This host is reachable only through the proxy.
    const environment = { RELEASE_MIRROR: "http://releases.invalid", http_proxy };
    expect(await install(directory, ["kubectl", "1.2.3"], environment)).toMatchObject({ code: 0 });
    proxy.close();
    expect(installed(directory, "kubectl")).toContain("echo released");
    expect(through).toContain(`http://releases.invalid/${kubectl}`);
  });
});

describe("a tool is built instead", () => {
  const missing: typeof served = {};
  const cut = { ...kubectlRelease, [kubectl]: { body: program, isCut: true } };
  const unavailable = { ...kubectlRelease, [kubectl]: { body: program, status: 503 } };

  it.each([
    ["when the release lacks the file", missing, /building kubectl from its Go module instead/],
    ["when the host returns an error", unavailable, /building tools from their Go modules instead/],
    ["when the transfer ends early", cut, /building tools from their Go modules instead/],
  ])("%s", async (_, files, message) => {
    served = files;
    const directory = checkout();
    const { code, stdout } = await install(directory, ["kubectl", "1.2.3"]);
    expect(code).toBe(0);
    expect(stdout).toMatch(message);
    expect(installed(directory, "kubectl")).toBe("built");
  });

  it("if the host does not respond, which is reported once and not retried", async () => {
    const closed = createServer();
    const nobody = { RELEASE_MIRROR: await listening(closed) };
    closed.close();
    await once(closed, "close");
    const directory = checkout();
    const first = await install(directory, ["kubectl", "1.2.3"], nobody);
    expect(first.stdout).toMatch(/dl\.k8s\.io.*building tools from their Go modules instead/);
    served = kubectlRelease;
    const second = await install(directory, ["kube-scheduler", "1.2.3"]);
    expect(second).toMatchObject({ code: 0, stdout: "" });
    expect(installed(directory, "kube-scheduler")).toBe("built");
    expect(asked).toEqual([]);
  });

  it("if the host accepts the connection, but sends nothing", async () => {
    const silent = createServer(() => undefined);
    const environment = { RELEASE_MIRROR: await listening(silent) };
    const directory = checkout();
    const { stdout } = await install(directory, ["kubectl", "1.2.3"], environment);
    silent.close();
    expect(stdout).toMatch(/last 10 seconds: building tools from their Go modules instead/);
    expect(installed(directory, "kubectl")).toBe("built");
  });

  it("on a platform without downloads", async () => {
    const bin = mkdtempSync(path.join(temporary, "bin-"));
    writeFileSync(path.join(bin, "uname"), "#!/bin/sh\necho other\n", { mode: 0o755 });
    const directory = checkout();
    const PATH = `${bin}:${process.env["PATH"] ?? ""}`;
    const { stdout } = await install(directory, ["pulumi", "1.2.3"], { PATH });
    expect(stdout).toContain("other: releases are downloaded only for Linux");
    expect(installed(directory, "pulumi")).toBe("built");
  });

  it("with RELEASES=off", async () => {
    served = kubectlRelease;
    const directory = checkout();
    await install(directory, ["kubectl", "1.2.3"], { RELEASES: "off" });
    expect(installed(directory, "kubectl")).toBe("built");
    expect(asked).toEqual([]);
  });
});

describe("Vault without its release", () => {
  /** @param end last command of a micromamba that has unpacked the package */
  async function installVault(end: string, { hasGo = true, releases = "on" } = {}) {
    const directory = checkout();
    const bin = mkdtempSync(path.join(temporary, "bin-"));
    const scripts = {
      micromamba: `mkdir -p "$4/bin"; echo "$5 $6 $7 $8" > "$4/bin/vault"; ${end}`,
      go: String(hasGo),
    };
    for (const [name, text] of Object.entries(scripts)) {
      writeFileSync(path.join(bin, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
    }
    const PATH = `${bin}:${process.env["PATH"] ?? ""}`;
    await install(directory, ["vault", "1.2.3"], { PATH, RELEASES: releases });
    expect(existsSync(path.join(directory, ".tools/vault"))).toBe(false);
    return installed(directory, "vault");
  }

  it("comes from conda-forge alone, and needs no Go", async () => {
    expect(await installVault("exit 0", { hasGo: false })).toBe(
      "--override-channels --channel conda-forge vault=1.2.3",
    );
  });

  it("is built if the package fails", async () => {
    expect(await installVault("exit 1")).toBe("built");
  });

  it("is built with RELEASES=off", async () => {
    expect(await installVault("exit 0", { releases: "off" })).toBe("built");
  });
});
