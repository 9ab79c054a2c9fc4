import { requireSecret, setSecretCommand } from "../../stack/secrets";
import { type Check, ok, problem } from "../checks/check";

const keys = ["hcloudToken", "hcloudCsiToken"] as const;

/** Checks that both Hetzner tokens have read and write permissions. */
export const hetznerTokens: Check = {
  name: "hetzner",
  site: "vps",
  run: (context) =>
    Promise.all(
      keys.map(async (key) => {
        const token = await requireSecret(context, key);
        const permissions = await context.hetzner.withToken(token).permissions();
        if (permissions === "read and write") return ok(key, permissions);
        const seen = permissions === "read" ? "is read-only" : "is invalid";
        const fix = `create a token with read and write permissions, then ${setSecretCommand(context, key)}`;
        return problem(key, seen, fix);
      }),
    ),
};
