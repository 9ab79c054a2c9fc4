import { textAt } from "../../../../base/json";
import { type Authenticator, opensVault, wikiUrl } from "./person";
import type { LoginDrill } from "./stage";

export const secondFactor: LoginDrill = {
  name: "second-factor",
  description:
    "with the steps of the manual, an administrator enrols at the next login, and nobody else is asked",
  run: async (context) => {
    const { stage } = context;
    const kubectlOf = async (authenticator?: Authenticator): Promise<string> =>
      (await stage.person("grace", authenticator)).kubectl("get secrets -A");
    context.check("before, a password makes an administrator", await kubectlOf(), "allowed");

    await stage.keycloak.requireSecondFactor("admins");
    context.check("kubectl with only a password", await kubectlOf(), "no login");
    const withPassword = await stage.person("grace");
    context.check("Vault with only a password", await withPassword.vaultToken(), "");

    const authenticator: Authenticator = { uses: 0 };
    context.check("kubectl enrols, and logs in", await kubectlOf(authenticator), "allowed");
    context.check("a password still is not enough", await kubectlOf(), "no login");
    const token = await (await stage.person("grace", authenticator)).vaultToken();
    context.check("Vault's command line takes the code", await opensVault(token), true);
    context.check("each of the two logins took a code", authenticator.uses, 2);

    const user = await stage.person("bob");
    context.check("a user needs no factor", (await user.visit(wikiUrl)).url, `${wikiUrl}/`);
    const ofAccount = await stage.vaultTokenOfAccount();
    context.check("a service account needs none", await opensVault(ofAccount), true);
    const namespace = await stage.controlPlane.client.request("GET", "/api/v1/namespaces/default");
    context.check(
      "nor does the administrator's kubeconfig",
      textAt(namespace, "kind"),
      "Namespace",
    );
    await stage.keycloak.setBrowserFlow("browser");
  },
};
