import { type JsonObject, textAt, valueAt } from "../../../../base/json";
import { run } from "../../../../base/processes";
import { exampleInput } from "../../../../tests/support/examples";
import { objectIn, planIn, problemsWith, settingsWith } from "../../monitoring/tests/stack";
import { database as tenantDatabase } from "../../selfService/kinds/database";
import { images } from "../chart";
import { reserveAnnotation } from "../reserve";

const app = (name: string, database: unknown = "postgres") => ({
  name,
  image: "ghcr.io/me/app:1.0.0",
  site: "home",
  database,
});
const login = {
  hostname: "login.example.org",
  people: [{ username: "alice", email: "alice@example.org", groups: ["admins"] }],
};
const stack = {
  ...exampleInput("hybrid"),
  apps: [app("wiki"), app("blog", { connections: 7 }), app("photos", { site: "home" })],
};
const planWith = (more: object = {}) => planIn(settingsWith({ ...stack, ...more }), "postgres");

describe("connections", () => {
  it.each([
    [100, [50, 7, 92, 60]],
    [25, [12, 7, 17, 15]],
  ])("limits each role, with maxConnections %i", (maxConnections, limits) => {
    const plan = planWith({ login, postgres: { maxConnections } });
    const roles = ["wiki", "blog", "photos", "login-system"].map((name) =>
      objectIn(plan, "DatabaseRole", name),
    );
    expect(roles.map((role) => valueAt(role, "spec", "connectionLimit"))).toEqual(limits);
  });

  it.each([
    ["Authentik", { login }, "20", ["login-system"]],
    ["no login", {}, "", []],
    ["PostgreSQL 15", { login, postgres: { image: "ghcr.io/me/pg:15.9" } }, "", []],
    ["a major upgrade", { login, postgres: { majorUpgrade: true } }, "", []],
  ])("reserves connections only where they are used: %s", (_, more, reserved, users) => {
    const plan = planWith(more);
    const parameters = valueAt(
      objectIn(plan, "Cluster", "postgres"),
      "spec",
      "postgresql",
      "parameters",
    );
    expect(textAt(parameters, "reserved_connections")).toBe(reserved);
    const members = plan.objects?.filter((one) =>
      JSON.stringify(one).includes("pg_use_reserved_connections"),
    );
    expect(members?.map(({ metadata }) => metadata.name)).toEqual(users);
  });

  it("rejects a limit that the cluster cannot serve", () => {
    expect(problemsWith({ ...stack, apps: [app("wiki", { connections: 93 })] })).toEqual([
      "apps[0].database.connections: expected at most 92, because hybrid:postgres.maxConnections is 100, got 93",
    ]);
  });

  it("keeps the extensions of a ready-made application beside its limit", () => {
    const apps = [
      { use: "open-webui", hostname: "chat.example.org", database: { connections: 9 } },
    ];
    expect(objectIn(planWith({ apps }), "Database", "open-webui")).toMatchObject({
      spec: { extensions: [{ name: "vector" }] },
    });
  });
});

describe("a full disk", () => {
  const postgres = { backup: { bucket: "backups", endpoint: "https://s3.example.net" } };

  it.each([
    [{ postgres }, true],
    [{ postgres, monitoring: { alerts: { ntfy: true } } }, false],
    [{}, false],
  ])("is named in the preview of %j: %s", (more, isNamed) => {
    expect(planWith(more).summary?.join().includes("Only hybrid:monitoring would alert")).toBe(
      isNamed,
    );
  });

  it("has a reserve in the shared cluster, in an own instance, and in that of a tenant", () => {
    const ofTenant = JSON.parse(
      tenantDatabase.template.at(-1)?.replace("---", "") ?? "",
    ) as JsonObject;
    const plan = planWith();
    for (const cluster of [
      objectIn(plan, "Cluster", "postgres"),
      objectIn(plan, "Cluster", "photos-db"),
      ofTenant,
    ]) {
      expect(cluster).toMatchObject({
        metadata: { annotations: reserveAnnotation(images.postgres) },
      });
    }
    // Crossplane would read an action, and Kubernetes one dollar sign.
    expect(JSON.stringify(reserveAnnotation(images.postgres))).not.toMatch(/\{\{|\$\$/);
    // The pod of a new cluster has no image to copy.
    expect(JSON.stringify(reserveAnnotation(images.postgres))).not.toContain("/0/image");
  });

  // The drill has real file systems.
  it.each([
    [20_480, 15_000, 0, "fallocate 1024"],
    [2_000, 1_900, 0, "fallocate 200"],
    [20_480, 600, 0, "fallocate 300"],
    [20_480, 0, 1_024, "truncate 512"],
    [20_480, 512, 512, "truncate 512"],
    [20_480, 9_000, 512, "fallocate 1024"],
    [20_480, 0, 100, "rm"],
  ])(
    "of %i MiB with %i free and %i in reserve: %s; its failure does not stop the pod",
    async (size, free, held, call) => {
      const [{ value }] = JSON.parse(reserveAnnotation(images.postgres)["cnpg.io/podPatch"]) as [
        { value: { command: string[] } },
      ];
      const tools = `stat() { if [ "$1" = -f ]; then echo 1048576 ${size} ${free} xfs; else echo $((${held} << 20)); fi; }
      fallocate() { echo fallocate $(($2 >> 20)); false; }
      truncate() { echo truncate $(($2 >> 20)); false; }
      rm() { echo rm; false; }`;
      const { code, output } = await run("sh", [
        "-c",
        `${tools}\n${value.command[2]}`,
        "sh",
        "/nonexistent/reserve",
      ]);
      expect([code, output.trim()]).toEqual([0, call]);
    },
  );
});
