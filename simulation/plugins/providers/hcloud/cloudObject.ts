import { HetznerCloud, type Kind, type Kinds } from "../../../hetzner/cloud";
import { text, textMap } from "../../inputs";
import type { UpdateRequest, ResourceModel } from "../../model";
import type { Properties } from "../../values";
import {
  type RetryPolicy,
  type Requests,
  type VendorAccess,
  vendorResource,
} from "../../vendorResource";

/** Errors after which the provider retries all requests. */
const clientCodes = ["conflict", "rate_limit_exceeded", "timeout"];

export const retryOn = (attempts: number, ...codes: readonly string[]): RetryPolicy => ({
  attempts,
  isTransient: ({ code = "" }) => [...clientCodes, ...codes].includes(code),
});

const newToken = "'hybrid secret set hcloudToken'";

/** The fix for each error code. */
const fixes: Readonly<Record<string, string>> = {
  conflict: "run 'pulumi up' again",
  invalid_input: "correct the value in the stack file and run 'pulumi up' again",
  invalid_server_type: "choose a server type with a disk that is not smaller",
  locked: "wait until the running action has ended, then run 'pulumi up' again",
  not_found: "run 'pulumi refresh'",
  placement_error: "use a second placement group",
  primary_ip_assigned:
    "unassign it from the other server, or remove 'primaryIpv4' from the stack file",
  protected: "set deleteProtection to false and run 'pulumi up' first",
  rate_limit_exceeded: "wait a minute and run 'pulumi up' again",
  resource_in_use: "delete the objects that use it first",
  resource_unavailable: "try again later, or set another serverType or location in the stack file",
  server_error: "run 'pulumi refresh', then 'pulumi up'",
  token_readonly: `create a token with the permission "Read & Write": ${newToken}`,
  unauthorized: `create a new token: ${newToken}`,
  timeout: "run 'pulumi refresh', then 'pulumi up'",
  uniqueness_error:
    "if the other object belongs to this cluster, run 'hybrid recover --stack <name>'; otherwise delete or rename it",
};

export const accessTo =
  (cloud: HetznerCloud) =>
  ({ token }: Properties): VendorAccess<HetznerCloud> => ({
    api: typeof token === "string" ? cloud.withToken(token) : cloud,
    retryPolicy: retryOn(6),
    isGone: ({ code }) => code === "not_found",
    explain: ({ message, code = "" }) =>
      `${message} (${code})${fixes[code] === undefined ? "" : `. Fix: ${fixes[code]}`}`,
  });

/** Requests of the provider for one kind of object. */
interface CloudObject<K extends Kind> extends Pick<ResourceModel, "checkInputs"> {
  readonly kind: K;
  readonly create: (
    requests: Requests<HetznerCloud>,
    inputs: Properties,
  ) => Promise<{ readonly id: number }>;
  /** Updates all properties except name and labels. */
  readonly update?: (
    requests: Requests<HetznerCloud>,
    id: number,
    change: UpdateRequest,
  ) => Promise<void>;
  readonly destroy?: (
    requests: Requests<HetznerCloud>,
    id: number,
    inputs: Properties,
  ) => Promise<void>;
  /** All properties except name and labels. Sets keep the order in `recorded`. */
  readonly read: (object: Kinds[K], recorded: Properties, cloud: HetznerCloud) => Properties;
}

export const named = (
  inputs: Properties,
): { readonly name: string; readonly labels: Readonly<Record<string, string>> } => ({
  name: text(inputs["name"]) ?? "",
  labels: textMap(inputs["labels"]),
});

export const cloudObject = <K extends Kind>(
  cloud: HetznerCloud,
  { kind, create, update, destroy, read, ...rest }: CloudObject<K>,
): ResourceModel =>
  vendorResource(accessTo(cloud), {
    ...rest,
    create: (requests, { inputs }) => create(requests, inputs),
    update: async (requests, change) => {
      const id = Number(change.id);
      await requests.send("update", (api) =>
        api.request(`update_${kind}`, () =>
          api.change(kind, id, named(change.news) as Partial<Kinds[K]>),
        ),
      );
      await update?.(requests, id, change);
    },
    destroy: async (requests, { id, inputs }) => {
      if (destroy !== undefined) return destroy(requests, Number(id), inputs);
      await requests.sendUnlessGone("delete", (api) => {
        api.delete(kind, Number(id));
      });
    },
    read: (api, id, recorded) => {
      const object = api.find(kind, Number(id));
      if (object === undefined) return undefined;
      const { name, labels } = object;
      return { name, labels: { ...labels }, ...read(object, recorded, api) };
    },
  });
