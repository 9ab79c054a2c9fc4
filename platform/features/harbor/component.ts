import { createHmac } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import type { FeatureComponent } from "../../plans/components/context";
import { createSecret } from "../../plans/components/secrets";
import { keyNumberOf } from "../../../config/sections/keyNumbers";
import { loginOf } from "../login/requests";
import { adminPasswordKey, namespace, rootsSecret, secretName } from "./chart";
import { mirrorName } from "./mirror";
import { client } from "./plan";
import type { Harbor } from "./schema";
import { rotationAnnotation, serviceKey } from "./values";

/** Creates the secrets of Harbor. Those that its database depends on are the same when it is switched on again. */
const component: FeatureComponent<Harbor> = (context) => {
  const { name, settings, seed, keys, opts } = context;
  const derived = (use: string, length: number): pulumi.Output<string> =>
    pulumi
      .secret(seed)
      .apply((key) =>
        createHmac("sha512", key)
          .update(use)
          .digest("base64")
          .replaceAll(/\W/g, "")
          .slice(0, length),
      );
  // An administrator of the cluster can compute all that derives from `seed`, so a rotation splits one of `keys`.
  const isRotated = keyNumberOf(settings.keyNumbers, ...serviceKey) > 1;
  const rotated = keys.text(...serviceKey, 32);
  const service = (use: string, start: number): pulumi.Output<string> =>
    isRotated ? rotated.apply((text) => text.slice(start, start + 16)) : derived(use, 16);

  const registry = new random.RandomPassword(
    `${name}-registry`,
    { length: 32, special: false },
    opts,
  );
  const adminPassword = derived("admin", 32);
  const generated = createSecret(
    context,
    { name: secretName, namespace },
    {
      [adminPasswordKey]: adminPassword,
      // Harbor requires this length.
      secretKey: derived("encryption", 16),
      secret: service("core", 0),
      JOBSERVICE_SECRET: service("jobservice", 16),
      REGISTRY_PASSWD: pulumi.secret(registry.result),
      REGISTRY_HTPASSWD: pulumi.secret(
        pulumi.interpolate`harbor_registry_user:${registry.bcryptHash}`,
      ),
    },
  );
  const roots = loginOf(settings.features, client, settings)?.roots;
  return {
    dependencies: [
      generated,
      ...(roots === undefined
        ? []
        : [createSecret(context, { name: rootsSecret, namespace }, { "ca.crt": roots })]),
    ],
    podAnnotations: { [mirrorName]: rotationAnnotation(settings) },
    outputs: { adminPassword },
  };
};

export default component;
