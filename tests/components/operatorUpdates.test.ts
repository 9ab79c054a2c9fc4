import type { Call } from "../../components/shared/kubernetes/connection";
import { untilApplied } from "../../components/shared/kubernetes/operatorUpdates";
import type { Json, JsonObject } from "../../base/json";

let mockSeconds = 0;
jest.mock("node:timers/promises", () => ({
  setTimeout: (milliseconds: number) => Promise.resolve((mockSeconds += milliseconds / 1_000)),
}));
beforeEach(() => {
  mockSeconds = 0;
  jest.spyOn(Date, "now").mockImplementation(() => mockSeconds * 1_000);
});
afterEach(() => jest.restoreAllMocks());

const ready = (is: boolean, message = "") => ({
  conditions: [{ type: "Ready", status: is ? "True" : "False", message }],
});

/** @returns the seconds that it has waited */
async function wait(
  apiVersion: string,
  kind: string,
  object: () => Json,
  pod = (): Json => null,
): Promise<number> {
  const ask = ({ path }: Call): Promise<Json> =>
    Promise.resolve(path.endsWith("/pods") ? { items: [pod()] } : object());
  await untilApplied({ ask }, { apiVersion, kind, name: "a", namespace: "b" });
  return mockSeconds;
}

describe("a change of a PostgreSQL cluster", () => {
  const limit = (memory: string) => ({ resources: { limits: { memory } } });
  const spec = { instances: 1, imageName: "pg:2", ...limit("1024Mi") };
  const instance = (image = "pg:2", memory = "1Gi", status: JsonObject = ready(true)): Json => ({
    spec: { containers: [{ name: "postgres", image, ...limit(memory) }] },
    status,
  });
  const waitFor = (pod: () => Json, isReady = (): boolean => true): Promise<number> =>
    wait("postgresql.cnpg.io/v1", "Cluster", () => ({ spec, status: ready(isReady()) }), pod);

  it.each([
    ["pg:1", "1Gi"],
    ["pg:2", "512Mi"],
  ])("is awaited while a ready instance has %s and %s", async (...old) => {
    expect(await waitFor(() => (mockSeconds <= 100 ? instance(...old) : instance()))).toBe(115);
  });

  it("is awaited through a restart that starts late", async () => {
    expect(await waitFor(instance, () => mockSeconds < 10 || mockSeconds > 40)).toBe(55);
  });

  it("fails early for an image that does not exist", async () => {
    const message = 'failed to resolve reference "pg:2": pg:2: not found';
    const pulling = (): Json => {
      const waiting = { reason: mockSeconds < 9 ? "PodInitializing" : "ErrImagePull", message };
      return instance("pg:2", "1Gi", {
        containerStatuses: [{ name: "postgres", state: { waiting } }],
      });
    };
    await expect(waitFor(pulling)).rejects.toThrow('got "pg:2"');
    expect(mockSeconds).toBe(9);
  });
});

describe.each(["ExternalSecret", "PushSecret"])("a change of a %s", (kind) => {
  const waitFor = (later: JsonObject): Promise<number> =>
    wait("external-secrets.io/v1", kind, () => ({
      metadata: { generation: 2 },
      status: { ...ready(true), syncedResourceVersion: "1-ab", ...(mockSeconds >= 20 && later) },
    }));

  it("is awaited until its generation is synchronized", async () => {
    expect(await waitFor({ syncedResourceVersion: "2-ab" })).toBe(20);
  });

  it("fails with the message of its condition", async () => {
    await expect(waitFor(ready(false, "no such path"))).rejects.toThrow("no such path. A run");
  });
});
