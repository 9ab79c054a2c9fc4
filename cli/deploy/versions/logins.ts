import { registryLogin } from "../../../catalog/registry";
import { FixableError } from "../../../base/fixableError";
import { imageNameOf } from "../../../platform/apps/images/imageName";
import type { RegistryLogin } from "../../base/http/registryClient";
import { once } from "../../base/once";
import type { StackContext } from "../../stack/context";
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

/** The passwords of private images. Only they need Pulumi, so the first call installs it. */
export function registryLogins({
  stack,
  prepare,
  state,
  secrets,
}: Pick<StackContext, "stack" | "prepare" | "state" | "secrets">): Logins {
  const install = once(() => prepare({ tools: ["pulumi"] }));
  return async ({ username, config }) => {
    await install();
    const isGenerated = config === registryLogin.passwordKey;
    const values: Readonly<Record<string, unknown>> = await (isGenerated
      ? state.outputs()
      : secrets());
    const password = values[isGenerated ? "registryPassword" : `apps:${config}`];
    if (typeof password === "string") return { username, password };
    throw new FixableError(
      "its password is not set",
      `hybrid ${isGenerated ? "up" : `secret set apps:${config}`} --stack ${stack}`,
    );
  };
}
