import { programDrill } from "../../drills/harness/declaration";

export default programDrill({
  name: "login",
  description:
    "real Keycloak, oauth2-proxy, Vault, kubectl, Synapse and Gitea: groups, second factor, forged headers, failures",
  dueAfter: "features/login, or the login of an application or Vault",
  tools: ["real-node", "npm", "vault", "oauth2-proxy", "kubectl-oidc_login", "keycloak"],
  programs: ["features/login/drill/main.ts", "features/login/drill/onNode.ts"],
});
