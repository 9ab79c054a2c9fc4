import type { Drill } from "../../lab/drills/drill";
import { programDrill } from "../../lab/drills/services";

const name = "login";
const description =
  "real Keycloak, oauth2-proxy, Vault, kubectl, Synapse and Gitea: groups, forged headers, failures";

const drill: Drill = {
  name,
  description,
  run: async (context) => {
    await programDrill(name, description, "features/login/drill/main.ts").run(context);
    await programDrill(name, description, "features/login/drill/onNode.ts").run(context);
  },
};

export default drill;
