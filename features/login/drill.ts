import { programDrill } from "../../lab/drills/services";

export default programDrill(
  "login",
  "a browser with real Keycloak, oauth2-proxy, Vault and kubectl: groups, forged headers, failures",
  "features/login/drill/main.ts",
);
