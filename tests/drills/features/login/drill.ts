import { programDrill } from "../../harness/declaration";

export default programDrill({
  name: "login",
  description:
    "real Keycloak, oauth2-proxy, Vault, kubectl, Synapse and Gitea: groups, second factor, forged headers, failures",
  dueAfter: "platform/features/login, or the login of an application or Vault",
  tools: ["real-node", "npm", "vault", "oauth2-proxy", "kubectl-oidc_login", "keycloak"],
  programs: ["tests/drills/features/login/main.ts", "tests/drills/features/login/onNode.ts"],
});
