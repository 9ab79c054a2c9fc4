import * as pulumi from "@pulumi/pulumi";
import { setMocks } from "../../components/shared/run/mocks";
import type { Features } from "../../platform/plans/feature";
import type { Properties } from "../../simulation/plugins/values";
import type { Simulation } from "./record";

/** A request of the program to the engine in wire format, in which secrets are marked. */
export interface Request {
  /** Type token of the resource. */
  readonly type: string;
  readonly name: string;
  readonly custom: boolean;
  /** Whether the request registers the inputs of a resource or the outputs of a component. */
  readonly kind: "inputs" | "outputs";
  readonly properties: Properties;
  /** Dependencies as `type::name`. The SDK replaces components by their children. */
  readonly dependsOn: readonly string[];
  /** For inputs: some options of the resource. The parent is `type::name`. */
  readonly options?: {
    readonly protect: boolean;
    readonly retainOnDelete: boolean;
    readonly ignoreChanges: readonly string[];
    readonly parent: string;
    /** For each input, the resources that its value comes from. */
    readonly sources: Readonly<Record<string, readonly string[]>>;
  };
}

export interface RecordedRun {
  readonly requests: readonly Request[];
  /** All console and log output of the run. */
  readonly printed: string;
}

type Wire = Readonly<Record<`get${string}`, () => unknown>>;
type Handler = (request: Wire, done: unknown) => unknown;

/** `type::name` of a URN, without the types of its parents. */
const idOf = (urn: string): string => {
  const [, , types = "", name = ""] = urn.split("::");
  return `${types.split("$").at(-1) ?? ""}::${name}`;
};

/** A resource depends on its provider as well, whose reference is a URN and an id. */
const dependenciesOf = (request: Wire): readonly string[] => {
  const provider = String(request["getProvider"]?.());
  const urns = request["getDependenciesList"]?.() as readonly string[];
  return [...urns, ...(provider === "" ? [] : [provider])].map(idOf);
};

function sourcesOf(request: Wire): Readonly<Record<string, readonly string[]>> {
  const map = request["getPropertydependenciesMap"]?.() as { toArray(): [string, [string[]?]][] };
  return Object.fromEntries(map.toArray().map(([key, [urns = []]]) => [key, urns.map(idOf)]));
}

const propertiesOf = (struct: unknown): Properties =>
  (struct as { toJavaScript: () => Properties } | undefined)?.toJavaScript() ?? {};

/** Records the program's requests before the mocks deserialize them. */
export function recordRequests(): Request[] {
  const requests: Request[] = [];
  const monitor = pulumi.runtime.getMonitor() as unknown as Record<string, Handler>;
  const note = (method: string, read: (request: Wire) => Request): void => {
    const handle = monitor[method]?.bind(monitor);
    monitor[method] = (request, done) => {
      requests.push(read(request));
      return handle?.(request, done);
    };
  };
  note("registerResource", (request) => ({
    type: String(request["getType"]?.()),
    name: String(request["getName"]?.()),
    custom: request["getCustom"]?.() === true,
    kind: "inputs",
    properties: propertiesOf(request["getObject"]?.()),
    dependsOn: dependenciesOf(request),
    options: {
      protect: request["getProtect"]?.() === true,
      retainOnDelete: request["getRetainondelete"]?.() === true,
      ignoreChanges: request["getIgnorechangesList"]?.() as readonly string[],
      sources: sourcesOf(request),
      parent: idOf(String(request["getParent"]?.())),
    },
  }));
  note("registerResourceOutputs", (request) => {
    const [, , type = "", name = ""] = String(request["getUrn"]?.()).split("::");
    const properties = propertiesOf(request["getOutputs"]?.());
    return { type, name, custom: false, kind: "outputs", properties, dependsOn: [] };
  });
  return requests;
}

/** Captures console output until `stop` is called. */
function captureOutput(): { readonly printed: () => string; readonly stop: () => void } {
  const printed: string[] = [];
  const take = (...parts: unknown[]): true => {
    printed.push(parts.map(String).join(" "));
    return true;
  };
  const spies = [
    ...(["debug", "error", "info", "log", "warn"] as const).map((method) =>
      jest.spyOn(console, method).mockImplementation(take),
    ),
    jest.spyOn(process.stdout, "write").mockImplementation(take),
    jest.spyOn(process.stderr, "write").mockImplementation(take),
  ];
  return {
    printed: () => printed.join("\n"),
    stop: () => {
      for (const spy of spies) spy.mockRestore();
    },
  };
}

/**
 * Runs the whole program against mocks, its configuration loader included.
 *
 * @param config the stack's configuration in the format of the engine
 * @param secretKeys keys of the encrypted values in `config`
 * @param features in place of those of `platform/features/index.ts`
 */
export async function recordProgram(
  config: Readonly<Record<string, string>>,
  secretKeys: readonly string[],
  { call = () => ({}), outputs }: Simulation = {},
  features?: Features,
): Promise<RecordedRun> {
  // Many tests import this file through a helper, and never run the program.
  const { createProgram } = await import("../../program");
  const list = features ?? (await import("../../platform/features")).features;
  await setMocks(
    {
      newResource: (args) => ({
        // The program reads the id of a firewall as a number.
        id: args.type.endsWith(":Firewall") ? "1" : `${args.name}-id`,
        state: { ...(args.inputs as object), ...outputs?.(args) },
      }),
      call,
    },
    "hybrid",
    "test",
    false,
    "organization",
  );
  pulumi.runtime.setAllConfig({ ...config }, [...secretKeys]);
  const requests = recordRequests();
  const { printed, stop } = captureOutput();
  // An error thrown inside `runInPulumiStack` would end the test run.
  let failure: unknown;
  try {
    await pulumi.runtime.runInPulumiStack(() => {
      try {
        return Promise.resolve(createProgram(list));
      } catch (error) {
        failure = error;
        return Promise.resolve({});
      }
    });
  } finally {
    await pulumi.runtime.disconnect();
    stop();
  }
  if (failure !== undefined) throw failure as Error;
  return { requests, printed: printed() };
}
