import * as pulumi from "@pulumi/pulumi";
import { setMocks } from "../../components/shared/run/mocks";
import { isObject, type Json } from "../../base/json";

// The SDK records the stack trace of each resource for the engine, and Jest maps every frame to its source.
Object.assign(pulumi.Resource, { callsites: () => [] });

/** A resource as the engine receives it: resolved inputs (secrets stay wrapped) and options. */
export interface Recorded {
  readonly type: string;
  readonly name: string;
  /** True for resources of a provider, false for components. */
  readonly custom: boolean;
  readonly inputs: Readonly<Record<string, unknown>>;
  /** The explicit options, without those inherited from the parent. */
  readonly opts: pulumi.CustomResourceOptions;
  /** Name of the parent resource. */
  readonly parent?: string;
  /** Names of the resources in `dependsOn`, components included. */
  readonly dependsOn: readonly string[];
}

export interface Simulation {
  /** Answers the calls of provider functions; without it a call fails the recording. */
  readonly call?: pulumi.runtime.Mocks["call"];
  /** Computed outputs of a resource. They override inputs of the same name. */
  readonly outputs?: (args: pulumi.runtime.MockResourceArgs) => Readonly<Record<string, unknown>>;
}

type Registration = Pick<Recorded, "type" | "name" | "opts"> & { readonly resource: unknown };
type Received = Pick<Recorded, "inputs" | "custom">;

/** For `JSON.parse` of recorded inputs: gives their secrets in clear. */
export const unwrapSecret = (_key: string, value: Json): Json | undefined =>
  isObject(value) && pulumi.runtime.specialSigKey in value ? value["value"] : value;

async function dependencies({ dependsOn }: pulumi.ResourceOptions): Promise<unknown[]> {
  if (!pulumi.Output.isInstance(dependsOn)) return [await dependsOn].flat();
  return [await (dependsOn as unknown as { promise: () => Promise<unknown> }).promise()].flat();
}

/**
 * Builds a component against mocks. Returns its resources in the order of their construction, after all calls
 * have completed. `build` must pass `opts` to each top-level resource.
 *
 * @throws Error that names the provider functions that were called without a mock
 */
export async function record(
  build: (opts: pulumi.ComponentResourceOptions) => unknown,
  { call, outputs }: Simulation = {},
): Promise<Recorded[]> {
  const registrations: Registration[] = [];
  const received = new Map<string, Received>();
  const unexpectedCalls: string[] = [];
  const key = ({ type, name }: { type: string; name: string }): string => `${type}::${name}`;
  await setMocks({
    newResource: (args) => {
      const inputs = args.inputs as Record<string, unknown>;
      received.set(key(args), { inputs, custom: args.custom === true });
      const seed = args.name.endsWith("auth-seed") && { base64: "c2VlZA==" };
      return { id: `${args.name}-id`, state: { ...inputs, ...seed, ...outputs?.(args) } };
    },
    // An error thrown here would lose its message and end the test run.
    call: (args) => {
      if (call !== undefined) return call(args);
      unexpectedCalls.push(args.token);
      return {};
    },
  });
  try {
    // Mocks never see resource options; a transformation does, because it runs in this process.
    const transformations: pulumi.ResourceTransformation[] = [
      ({ resource, type, name, opts }) => {
        registrations.push({ resource, type, name, opts });
        return undefined;
      },
    ];
    build({ transformations });
  } finally {
    await pulumi.runtime.disconnect();
  }
  if (unexpectedCalls.length > 0) {
    throw new Error(`unexpected provider calls: ${unexpectedCalls.join(", ")}`);
  }
  const nameOf = (resource: unknown): string | undefined =>
    registrations.find((registration) => registration.resource === resource)?.name;
  return Promise.all(
    registrations.map(async ({ type, name, opts }) => {
      const arrived = received.get(key({ type, name }));
      if (arrived === undefined) throw new Error(`'${name}' of type ${type} was never registered`);
      const parent = nameOf(opts.parent);
      const dependsOn = (await dependencies(opts)).flatMap((on) => nameOf(on) ?? []);
      return { type, name, ...arrived, opts, ...(parent !== undefined && { parent }), dependsOn };
    }),
  );
}
