import { registryLogin } from "../../../catalog/registry";
import { imageNameOf } from "../../../config/apps/imageName";
import type { Settings } from "../../../config/schema";
import type { Invocation } from "../../stack/command";
import type { CheckContext } from "../../stack/checkContext";
import type { RegistryLogin } from "../../base/http/registryClient";
import type { Pin } from "./pins";

export type Logins = (pullSecret: NonNullable<Pin["pullSecret"]>) => Promise<RegistryLogin>;

/** Whether the nodes would send the login of `pullSecret` for an image. */
export function hasLogin(pullSecret: Pin["pullSecret"], image: string): boolean {
  const host = pullSecret?.registry
    .replace(/^https?:\/\//, "")
    .replace(/\/.*/, "")
    .replace(/^(index|registry-1)\.(?=docker\.io$)/, "");
  return host === imageNameOf(image).registry;
}

/** The passwords of private images. Only they need Pulumi, so it loads at the first call. */
export function loginsOf(
  { directory, stack, interruption }: Pick<Invocation, "directory" | "stack" | "interruption">,
  settings: Settings,
): Logins {
  const load = async (): Promise<CheckContext> => {
    await (await import("../../base/tools/ensureTools")).ensureTools(["pulumi"], interruption);
    return (await import("../../stack/createContext")).createContext(directory, stack, settings);
  };
  let loaded: Promise<CheckContext> | undefined;
  return async ({ username, config }) => {
    const context = await (loaded ??= load());
    const isGenerated = config === registryLogin.passwordKey;
    const values: Readonly<Record<string, unknown>> = await (isGenerated
      ? context.state.outputs()
      : context.secrets());
    const password = values[isGenerated ? "registryPassword" : `apps:${config}`];
    if (typeof password === "string") return { username, password };
    throw new Error(
      `its password is not set. Fix: hybrid ${isGenerated ? "up" : `secret set apps:${config}`} --stack ${stack}`,
    );
  };
}
